import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'

/** Connections to NVMe/TCP subsystems, as the kernel has them. Reading this never waits for a storage system. */

/** One path to a subsystem. */
export interface NvmeController {
  /** `nvme1` */
  name: string
  nqn: string
  hostNqn: string
  address: string
  port: number
  /** The kernel keeps a controller while it reconnects. */
  isLive: boolean
  /** The disks of its subsystem, which all paths share: `/dev/nvme1n1`. */
  namespaces: string[]
}

const names = async (path: string, pattern: RegExp) =>
  (await readdir(path).catch(() => [])).filter(name => pattern.test(name))

/** Directories of the controllers below the directory of a subsystem; none for any other device. */
export const controllersOf = async (subsystem: string): Promise<string[]> => await names(subsystem, /^nvme\d+$/)

export async function tcpControllers(root = '/sys/class/nvme-subsystem'): Promise<NvmeController[]> {
  const found: NvmeController[] = []
  for (const subsystem of (await names(root, /^nvme-subsys/)).map(name => join(root, name))) {
    const namespaces = (await names(subsystem, /^nvme\d+n\d+$/)).map(name => `/dev/${name}`)
    for (const name of await controllersOf(subsystem)) {
      // A controller can disappear at any time.
      const read = async (file: string) => (await readFile(join(subsystem, name, file), 'utf8').catch(() => '')).trim()
      if ((await read('transport')) !== 'tcp') continue
      const [, address = '', port] = /^traddr=([^,]+),trsvcid=(\d+)/.exec(await read('address')) ?? []
      const [nqn, hostNqn, state] = [await read('subsysnqn'), await read('hostnqn'), await read('state')]
      found.push({ name, nqn, hostNqn, address, port: Number(port), isLive: state === 'live', namespaces })
    }
  }
  return found
}
