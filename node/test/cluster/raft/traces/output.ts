import type { Logger } from "#cluster/raft";

const levels = ["debug", "info", "warn", "error", "fatal", "none"] as const;
export type Level = (typeof levels)[number];

export function levelFrom(name: string): Level {
  const level = levels.find((candidate) => candidate === name.toLowerCase());
  if (level === undefined) throw new Error(`log levels must be either of [${levels.join(" ")}]`);
  return level;
}

/** What a trace shows: answers to commands, and among them what Raft logs. */
export class Output implements Logger {
  level: Level = "debug";
  #text = "";

  /** The highest level silences the answers too. */
  get isQuiet(): boolean {
    return this.level === "none";
  }

  write(text: string): void {
    if (!this.isQuiet) this.#text += text;
  }

  line(text: string): void {
    this.write(`${text}\n`);
  }

  take(): string {
    const text = this.#text;
    this.#text = "";
    return text;
  }

  /** Moves what `work` writes two columns to the right. */
  indented(work: () => void): void {
    const before = this.take();
    try {
      work();
    } finally {
      const inside = this.take().replace(/\n$/, "");
      this.#text = before;
      if (inside !== "") this.line(inside.replaceAll(/^/gm, "  "));
    }
  }

  #log(level: Level, text: string): void {
    if (levels.indexOf(level) >= levels.indexOf(this.level)) {
      this.line(`${level.toUpperCase()} ${text}`);
    }
  }

  debug(text: string): void {
    this.#log("debug", text);
  }

  info(text: string): void {
    this.#log("info", text);
  }

  warn(text: string): void {
    this.#log("warn", text);
  }

  error(text: string): void {
    this.#log("error", text);
  }
}
