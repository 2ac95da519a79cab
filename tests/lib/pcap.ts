import { readFile } from 'node:fs/promises'

const FILE_HEADER = 24
const RECORD_HEADER = 16
const TAGGED = 0x8100

/** A captured Ethernet frame. */
export interface Frame {
  /** Seconds since 1970. */
  at: number
  /** The sender's MAC address, lower case with colons. */
  from: string
  /** The VLAN tag (IEEE 802.1Q), if any. */
  vlan: number | undefined
}

/** Reads a capture of QEMU (`filter-dump`; pcap in the byte order of this machine). */
export async function readFrames(path: string): Promise<Frame[]> {
  const file = await readFile(path)
  const frames: Frame[] = []
  for (let at = FILE_HEADER; at + RECORD_HEADER <= file.length;) {
    const length = file.readUInt32LE(at + 8)
    const frame = file.subarray(at + RECORD_HEADER, at + RECORD_HEADER + length)
    // The last frame may be incomplete.
    if (frame.length < length) break
    const from = frame
      .subarray(6, 12)
      .toString('hex')
      .replace(/..(?!$)/g, '$&:')
    const seconds = file.readUInt32LE(at) + file.readUInt32LE(at + 4) / 1e6
    frames.push({
      at: seconds,
      from,
      vlan: frame.readUInt16BE(12) === TAGGED ? frame.readUInt16BE(14) & 0xfff : undefined,
    })
    at += RECORD_HEADER + length
  }
  return frames
}
