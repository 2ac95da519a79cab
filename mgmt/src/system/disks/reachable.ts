import { readdir, readFile, realpath } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { controllersOf } from './nvme.sysfs.ts'

/**
 * Whether any path to a disk works, according to the kernel. Reading this never waits for the disk, as every tool would
 * while the kernel keeps trying. A disk without a state counts as reachable, and so does a name that no longer exists:
 * a disk that was reconnected has another one.
 */
export async function isReachable(device: string, blocks = '/sys/class/block'): Promise<boolean> {
  const path = await realpath(device).catch(() => undefined)
  if (path === undefined) return true
  const name = basename(path)
  const paths = await readdir(join(blocks, name, 'slaves')).catch(() => [])
  const devices = (paths.length > 0 ? paths : [name]).map(async disk => {
    const device = join(blocks, disk, 'device')
    // The kernel joins the paths of an NVMe namespace itself, and only their controllers have a state.
    const controllers = await controllersOf(device)
    return controllers.length > 0 ? controllers.map(each => join(device, each)) : [device]
  })
  const states = (await Promise.all(devices))
    .flat()
    .map(device => readFile(join(device, 'state'), 'utf8').catch(() => 'running'))
  return (await Promise.all(states)).some(state => /^(running|live)$/.test(state.trim()))
}
