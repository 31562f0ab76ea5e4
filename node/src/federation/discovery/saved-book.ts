/** The address book on disk. It is a cache: if it is lost, the seeds fill it again. */
import { bytes, CodecError, message, repeated, uint32 } from "@pyralog/chain/codec";
import type { Crypto } from "@pyralog/chain/crypto";
import { PortError, type Disk, type Log } from "#ports";
import { AddressBook, standings } from "./machine/address-book.ts";
import { verifyRecord } from "./machine/record.ts";

const path = "address-book";

const bookWire = message("pyralog.federation.AddressBook", {
  entries: repeated(
    1,
    message("pyralog.federation.AddressBookEntry", { record: bytes(1), standing: uint32(2) }),
  ),
});

interface Parts {
  readonly disk: Disk;
  readonly crypto: Crypto;
  readonly log: Log;
}

export async function loadBook({ disk, crypto, log }: Parts): Promise<AddressBook> {
  const book = new AddressBook();
  try {
    const saved = await disk.read(path);
    for (const entry of saved === undefined ? [] : bookWire.decode(saved).entries) {
      const record = verifyRecord(crypto, entry.record);
      if (record.kind === "ok") book.restore(record.value, standings[entry.standing] ?? "heard");
    }
  } catch (error) {
    if (!(error instanceof CodecError || error instanceof PortError)) throw error;
    log.write("warn", "address book unreadable: starting from the seeds", { err: error });
  }
  return book;
}

export async function saveBook(book: AddressBook, { disk, log }: Parts): Promise<void> {
  const entries = book.entries.map(({ record, standing }) => ({
    record: record.encoded,
    standing: standings.indexOf(standing),
  }));
  try {
    await disk.replace(path, bookWire.encode({ entries }));
  } catch (error) {
    if (!(error instanceof PortError)) throw error;
    log.write("warn", "address book not saved", { err: error });
  }
}
