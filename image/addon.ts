import { readFile, writeFile } from 'node:fs/promises'
import { IMAGE_ADDON_STUB } from './paths.ts'
import { program } from './qemu/program.ts'
import { signForFirmware } from './signing.ts'

/** Offset of the optional header of a PE32+ program. */
const optionalHeader = (pe: Buffer) => pe.readUInt32LE(0x3c) + 24

/** Address of a new section in a PE32+ program: after the last one. */
export function nextSectionAddress(pe: Buffer): bigint {
  const header = optionalHeader(pe)
  return pe.readBigUInt64LE(header + 24) + BigInt(pe.readUInt32LE(header + 56))
}

/** Removes the build time from a program, and the checksum that depends on it, which firmware ignores. */
export function withoutTime(pe: Buffer): Buffer {
  const copy = Buffer.from(pe)
  copy.writeUInt32LE(0, optionalHeader(pe) - 16)
  copy.writeUInt32LE(0, optionalHeader(pe) + 64)
  return copy
}

/** The add-on for systemd-stub: a program without code, with the command line in its section `.cmdline`. */
export async function writeAddon(path: string, commandLine: string, stub = IMAGE_ADDON_STUB): Promise<void> {
  const words = `${path}.cmdline`
  await writeFile(words, `${commandLine}\0`)
  const unsigned = `${path}.unsigned`
  const address = nextSectionAddress(await readFile(stub))
  await program('objcopy', [
    ...['--add-section', `.cmdline=${words}`, '--set-section-flags', '.cmdline=data,readonly'],
    ...['--change-section-vma', `.cmdline=0x${address.toString(16)}`, stub, unsigned],
  ])
  await writeFile(unsigned, withoutTime(await readFile(unsigned)))
  // With Secure Boot, unsigned add-ons are ignored.
  signForFirmware(unsigned, path)
}
