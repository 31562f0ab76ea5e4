const lineBreak = /\r\n|[\n\r\v\f\u0085\u2028\u2029]/;
// oxlint-disable-next-line no-control-regex -- these are what it is about
const control = /[\u0000-\u0008\u000A-\u001F\u007F-\u009F\u202A-\u202E\u2066-\u2069]/g;

/** On one line: line breaks and tabs become spaces, other control characters `?`. */
export function plain(text: string): string {
  return withoutControls(text.split(lineBreak).join(" ").replaceAll("\t", " "));
}

/** Keeps the lines, and indents them so that none can pass for a line of the wallet's own. */
export function paragraphs(text: string): readonly string[] {
  const lines = text.trimEnd().split(lineBreak);
  return text.trim() === "" ? [] : lines.map((line) => `  ${withoutControls(line)}`.trimEnd());
}

/** Keeps tabs, which erase nothing. */
export function withoutControls(line: string): string {
  return line.replaceAll(control, "?");
}
