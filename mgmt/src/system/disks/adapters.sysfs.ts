import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { multipathOf } from './iscsi.sysfs.ts'

/** Fibre Channel and SAS adapters and their disks, as the kernel has them. Reading this never waits for a disk. */

export interface AdapterPath {
  /** `sdb` */
  device: string
  /** Empty for a disk that reports none. */
  wwid: string
  isRunning: boolean
  /** Its name in /dev/mapper. */
  multipath: string | undefined
}

export interface Adapter {
  /** `host3` */
  name: string
  type: 'fc' | 'sas'
  driver: string
  /** As `0x…`: the WWPN, or the SAS addresses. */
  addresses: string[]
  nodeName: string | undefined
  /** The rate of its link, such as `16 Gbit`. */
  speed: string | undefined
  isOnline: boolean
  paths: AdapterPath[]
}

const names = async (path: string) => await readdir(path).catch(() => [])
const value = async (...path: string[]) => (await readFile(join(...path), 'utf8').catch(() => '')).trim()
const isRate = (text: string) => /^\d/.test(text)

async function pathsOf(root: string, number: string): Promise<AdapterPath[]> {
  const found: AdapterPath[] = []
  for (const unit of (await names(join(root, 'scsi_disk'))).filter(name => name.startsWith(`${number}:`))) {
    const at = join(root, 'scsi_disk', unit, 'device')
    for (const device of await names(join(at, 'block'))) {
      const [wwid, state] = [await value(at, 'wwid'), await value(at, 'state')]
      found.push({ device, wwid, isRunning: state === 'running', multipath: (await multipathOf(device, root))?.name })
    }
  }
  return found
}

async function fcLink(root: string, number: string) {
  const read = (name: string) => value(root, 'fc_host', `host${number}`, name)
  return {
    addresses: [await read('port_name')],
    nodeName: await read('node_name'),
    speed: [await read('speed')].find(isRate),
    isOnline: (await read('port_state')) === 'Online',
  }
}

async function sasLink(root: string, number: string) {
  // The phys of expanders have three numbers.
  const phys = (await names(join(root, 'sas_phy'))).filter(name => /^phy-(\d+):\d+$/.exec(name)?.[1] === number)
  const read = (name: string) => Promise.all(phys.map(phy => value(root, 'sas_phy', phy, name)))
  const speed = (await read('negotiated_linkrate')).find(isRate)
  return { addresses: await read('sas_address'), nodeName: undefined, speed, isOnline: speed !== undefined }
}

export async function readAdapters(root = '/sys/class'): Promise<Adapter[]> {
  const found: Adapter[] = []
  for (const type of ['fc', 'sas'] as const) {
    for (const name of await names(join(root, `${type}_host`))) {
      const number = name.replace('host', '')
      const link = await (type === 'fc' ? fcLink : sasLink)(root, number)
      const addresses = [...new Set(link.addresses)].filter(address => Number(address) > 0)
      const driver = await value(root, 'scsi_host', name, 'proc_name')
      found.push({ name, type, driver, ...link, addresses, paths: await pathsOf(root, number) })
    }
  }
  return found
}
