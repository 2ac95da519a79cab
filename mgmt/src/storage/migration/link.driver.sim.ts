import { readLine } from '../../core/lib/read-line.ts'
import { ownSimContent, readSimDisk, writeSimDisk } from '../driver/layer.sim.ts'
import type { Layer } from '../storage.driver.ts'
import type { CopyOptions, LinkDriver } from './link.driver.ts'
import { interrupted } from './transfer.rules.ts'

/** What a simulated layer counts for a bandwidth limit. */
const LAYER_BYTES = 65_536

async function read({ file, base }: Layer, { limit, percent, signal }: CopyOptions): Promise<number> {
  await limit?.pace(LAYER_BYTES)
  signal.throwIfAborted()
  percent(100)
  return await (base === undefined ? readSimDisk : ownSimContent)(file.path)
}

async function write(socket: string, content: number): Promise<void> {
  if (content !== 0) await writeSimDisk(socket.replace(/\.sock$/, ''), content)
}

/** Copies the one byte of content that a simulated layer has. */
export const simLink: LinkDriver = {
  copy: async (layer, socket, options) => write(socket, await read(layer, options)),

  async send(layer, open, options) {
    const stream = await open(false)
    stream.write(`${await read(layer, options)}\n`)
    await readLine(stream).catch(cause => Promise.reject(interrupted(cause)))
  },

  async receive(stream, socket) {
    await write(socket, Number(await readLine(stream)))
    stream.write('\n')
  },

  sync: async () => {},
}
