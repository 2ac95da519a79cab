import type { Readable } from 'node:stream'
import { DESCRIBE_MS, descriptorInStream, outOfReach } from '../archive/descriptor.ts'
import { streamReader } from '../archive/streams.ts'
import type { VmDescriptor } from '../content/exported-vm.rules.ts'
import type { PoolDriver } from '../storage.driver.ts'
import type { DownloadClient, DownloadOptions } from './download.client.ts'

/** Reads the descriptor of an exported VM on a web server. Disks before it are skipped where the server allows it. */
export async function descriptorAt(
  client: DownloadClient,
  url: string,
  options: Omit<DownloadOptions, 'signal'>,
  driver: Pick<PoolDriver, 'decompress'>,
): Promise<VmDescriptor> {
  const signal = AbortSignal.timeout(DESCRIBE_MS)
  const bodies: Readable[] = []
  const open = async (from: number) => {
    const request = { ...options, signal, from, version: undefined, onBytes: () => {} }
    const { body, position } = await client.open(url, request)
    bodies.push(body)
    return { chunks: body, position }
  }
  const { read } = streamReader((await open(0)).chunks, open)
  try {
    return await descriptorInStream(read, driver, signal)
  } catch (error) {
    throw signal.aborted ? outOfReach('Download the file, and import it from your computer.') : error
  } finally {
    for (const body of bodies) body.destroy()
  }
}
