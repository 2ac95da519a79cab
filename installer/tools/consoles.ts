import { type FileHandle, open } from 'node:fs/promises'
import { listConsoles } from '../../mgmt/src/system/machine/consoles.ts'

export interface Consoles extends AsyncDisposable {
  readonly names: readonly string[]
  /** Prints the same text on all consoles; a slow or disconnected one does not delay the others. */
  write(text: string): void
}

/** Opens the consoles that this machine has. */
export async function consoles(): Promise<Consoles> {
  const opened: { name: string; file: FileHandle }[] = []
  for (const name of await listConsoles()) {
    // A broken serial port must not keep the installer off the other consoles.
    const file = await open(`/dev/${name}`, 'w').catch(() => undefined)
    if (file !== undefined) opened.push({ name, file })
  }
  let last: Promise<unknown> = Promise.resolve()
  return {
    names: opened.map(({ name }) => name),
    write(text) {
      // A terminal may be in raw mode, which requires carriage returns.
      const bytes = text.replaceAll(/\r?\n/g, '\r\n')
      last = last.then(() => Promise.all(opened.map(({ file }) => file.write(bytes).catch(() => undefined))))
    },
    async [Symbol.asyncDispose]() {
      await last
      await Promise.all(opened.map(({ file }) => file.close().catch(() => undefined)))
    },
  }
}
