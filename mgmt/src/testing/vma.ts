import { createHash, randomBytes } from 'node:crypto'

/** Writes Proxmox backups (VMA) for tests. */

const [BLOCK, CLUSTER, PER_EXTENT, BLOBS] = [4096, 65_536, 59, 12_288]

const sealed = (header: Buffer, at: number) => {
  createHash('md5').update(header).digest().copy(header, at)
  return header
}

function headerOf(uuid: Buffer, config: string, devices: [string, Buffer][]): Buffer {
  const header = Buffer.alloc(BLOBS + 8192)
  let next = 1
  const blob = (text: string) => {
    const at = next
    const length = header.write(text, BLOBS + at + 2)
    header.writeUInt16LE(length, BLOBS + at)
    next += 2 + length
    return at
  }
  header.write('VMA\0\0\0\0\x01', 'latin1')
  uuid.copy(header, 8)
  header.writeUInt32BE(blob('qemu-server.conf\0'), 2044)
  header.writeUInt32BE(blob(config), 3068)
  for (const [index, [name, content]] of devices.entries()) {
    header.writeUInt32BE(blob(`${name}\0`), 4096 + (index + 1) * 32)
    header.writeBigUInt64BE(BigInt(content.length), 4096 + (index + 1) * 32 + 8)
  }
  header.writeUInt32BE(BLOBS, 48)
  header.writeUInt32BE(next, 52)
  header.writeUInt32BE(header.length, 56)
  return sealed(header, 32)
}

/** The header and each extent. Clusters are out of order and the disks interleaved, as in a backup of a running VM. */
export function vmaParts(config: string, disks: Record<string, Buffer>): Buffer[] {
  const uuid = randomBytes(16)
  const devices = Object.entries(disks)
  const clusters = devices
    .flatMap(([, content], index) =>
      Array.from({ length: Math.ceil(content.length / CLUSTER) }, (_, number) => ({ id: index + 1, number, content })),
    )
    .sort((a, b) => (a.number ^ 5) - (b.number ^ 5))
  const parts = [headerOf(uuid, config, devices)]
  for (let first = 0; first < clusters.length; first += PER_EXTENT) {
    const header = Buffer.alloc(512)
    const blocks: Buffer[] = []
    for (const [slot, { id, number, content }] of clusters.slice(first, first + PER_EXTENT).entries()) {
      const cluster = Buffer.alloc(CLUSTER)
      content.copy(cluster, 0, number * CLUSTER)
      let mask = 0
      for (let bit = 0; bit < 16; bit++) {
        const block = cluster.subarray(bit * BLOCK, (bit + 1) * BLOCK)
        if (block.equals(Buffer.alloc(BLOCK))) continue
        mask |= 1 << bit
        blocks.push(block)
      }
      header.writeUInt16BE(mask, 40 + slot * 8)
      header.writeUInt8(id, 40 + slot * 8 + 3)
      header.writeUInt32BE(number, 40 + slot * 8 + 4)
    }
    header.write('VMAE')
    header.writeUInt16BE(blocks.length, 6)
    uuid.copy(header, 8)
    parts.push(Buffer.concat([sealed(header, 24), ...blocks]))
  }
  return parts
}

export const vma = (config: string, disks: Record<string, Buffer>): Buffer => Buffer.concat(vmaParts(config, disks))
