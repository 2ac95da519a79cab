import { crc32 } from 'node:zlib'
import type { ArchiveFormat } from './file.schema.ts'

/** Archives of a few small files with short ASCII names, for the simulator. */

type Member = { name: string; content: Buffer }

function tarMember({ name, content }: Member): Buffer[] {
  const header = Buffer.alloc(512)
  header.write(name)
  header.write('0000644', 100)
  header.write(content.length.toString(8).padStart(11, '0'), 124)
  header.write(' '.repeat(8), 148)
  header.write(`${header.reduce((sum, byte) => sum + byte, 0).toString(8)}\0`.padStart(7, '0'), 148)
  return [header, content, Buffer.alloc(-content.length & 511)]
}

const words = (...values: number[]) => Buffer.from(Uint16Array.from(values).buffer)
const longs = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer)

function zipOf(members: Member[]): Buffer {
  let [stored, directory] = [Buffer.alloc(0), Buffer.alloc(0)]
  for (const { name, content } of members) {
    const common = [
      words(10, 0, 0, 0, 33),
      longs(crc32(content), content.length, content.length),
      words(name.length, 0),
    ]
    const listed = [longs(0x02014b50), words(10), ...common, words(0, 0, 0), longs(0, stored.length)]
    directory = Buffer.concat([directory, ...listed, Buffer.from(name)])
    stored = Buffer.concat([stored, longs(0x04034b50), ...common, Buffer.from(name), content])
  }
  const end = [longs(0x06054b50, 0), words(members.length, members.length), longs(directory.length, stored.length)]
  return Buffer.concat([stored, directory, ...end, words(0)])
}

export const archiveOf = (format: ArchiveFormat, members: Member[]): Buffer =>
  format === 'zip' ? zipOf(members) : Buffer.concat([...members.flatMap(tarMember), Buffer.alloc(1024)])
