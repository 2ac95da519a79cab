import { constants, existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { access, readdir, readFile } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import { basename } from 'node:path'
import { succeeds } from '../../core/lib/succeeds.ts'

/**
 * A trimmed file in /sys; undefined when it does not exist or cannot be read, like the speed of a link that is down.
 */
async function attribute(path: string): Promise<string | undefined> {
  try {
    return (await readFile(path, 'utf8')).trim()
  } catch {
    return undefined
  }
}

/**
 * The same synchronously, for values that the kernel has in memory: passing a read to a thread and back costs far more
 * than the read.
 */
function attributeNow(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8').trim()
  } catch {
    return undefined
  }
}

async function exists(path: string, mode = constants.F_OK): Promise<boolean> {
  return await succeeds(access(path, mode))
}

/** True when the machine was booted by UEFI firmware. */
export async function hasEfi(): Promise<boolean> {
  return await exists('/sys/firmware/efi')
}

/** The raw SMBIOS tables; empty when there are none. Only root can read them. */
export async function readDmiTable(): Promise<Uint8Array> {
  return await readFile('/sys/firmware/dmi/tables/DMI').catch(() => new Uint8Array())
}

/** Firmware version of a disk. NVMe and SCSI use different file names. */
export async function readDiskFirmware(disk: string): Promise<string> {
  const device = `/sys/class/block/${disk}/device`
  return (await attribute(`${device}/firmware_rev`)) ?? (await attribute(`${device}/rev`)) ?? ''
}

/** Identification of the machine (SMBIOS); values that are not reported are empty. */
export async function readDmi(): Promise<{ vendor: string; product: string; serial: string; firmware: string }> {
  const dmi = async (name: string) => (await attribute(`/sys/class/dmi/id/${name}`)) ?? ''
  const [vendor, product, serial, biosVendor, biosVersion] = await Promise.all(
    ['sys_vendor', 'product_name', 'product_serial', 'bios_vendor', 'bios_version'].map(dmi),
  )
  const kind = (await hasEfi()) ? 'UEFI' : 'BIOS'
  return {
    vendor: vendor ?? '',
    product: product ?? '',
    serial: serial ?? '',
    firmware: [kind, biosVendor, biosVersion].filter(Boolean).join(' '),
  }
}

/** The system UUID and serial number in SMBIOS; values that are not reported are empty. Only root can read them. */
export async function readSystemIdentity(directory = '/sys/class/dmi/id'): Promise<{ uuid: string; serial: string }> {
  const dmi = async (name: string) => (await attribute(`${directory}/${name}`)) ?? ''
  return { uuid: await dmi('product_uuid'), serial: await dmi('product_serial') }
}

/**
 * True when KVM is loaded for this CPU and its device exists. Only checked for reading, because QEMU opens it under
 * libvirt.
 */
export async function hasKvm(): Promise<boolean> {
  if (!(await exists('/dev/kvm', constants.R_OK))) return false
  return (await exists('/sys/module/kvm_amd')) || (await exists('/sys/module/kvm_intel'))
}

/** Names of the physical interfaces, including paravirtual devices. */
export function listHardwareInterfaces(directory = '/sys/class/net'): string[] {
  // A host has one of libvirt's taps for each network adapter of its VMs.
  return readdirSync(directory)
    .filter(name => !/^vnet\d+$/.test(name) && existsSync(`${directory}/${name}/device`))
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }))
}

export interface Interface {
  name: string
  mac: string
  driver: string
  speedMbps: number | null
  up: boolean
}

/** Empty for a virtual interface. */
function driverOf(path: string): string {
  try {
    return basename(readlinkSync(`${path}/device/driver`))
  } catch {
    return ''
  }
}

type Link = Pick<Interface, 'speedMbps' | 'up'>

/** How long a link is cached while the kernel reports no change. */
const LINK_MS = 60_000
const links = new Map<string, { state: string; at: number; link: Link }>()

/**
 * The link of an interface. To read its speed, the kernel takes a lock that a network adapter can hold for seconds, and
 * queries the adapter; but it knows itself whether the link has changed since.
 */
async function readLink(path: string): Promise<Link> {
  const state = `${attributeNow(`${path}/operstate`)} ${attributeNow(`${path}/carrier_changes`)}`
  const known = links.get(path)
  if (known?.state === state && performance.now() - known.at < LINK_MS) return known.link
  const at = performance.now()
  // Virtual interfaces report -1; reading fails while the link is down.
  const speed = Number((await attribute(`${path}/speed`)) ?? -1)
  const link = { speedMbps: speed > 0 ? speed : null, up: (await attribute(`${path}/carrier`)) === '1' }
  links.set(path, { state, at, link })
  return link
}

/** The current state of an interface; undefined when it does not exist. */
export async function readInterface(name: string): Promise<Interface | undefined> {
  const path = `/sys/class/net/${name}`
  const mac = attributeNow(`${path}/address`)
  if (mac === undefined) return undefined
  return { name, mac, driver: driverOf(path), ...(await readLink(path)) }
}

/** The physical interfaces by name. */
export async function readHardwareInterfaces(directory?: string): Promise<Interface[]> {
  const found = await Promise.all(listHardwareInterfaces(directory).map(readInterface))
  return found.filter(each => each !== undefined)
}

/** Addresses of the active interfaces, without loopback and link-local ones, which browsers cannot use. */
export function interfaceAddresses(): Map<string, string[]> {
  const found = new Map<string, string[]>()
  for (const [name, addresses] of Object.entries(networkInterfaces())) {
    const usable = (addresses ?? [])
      .filter(({ internal, address }) => !internal && !/^(fe80:|169\.254\.)/i.test(address))
      .sort((a, b) => a.family.localeCompare(b.family))
    if (usable.length > 0) {
      found.set(
        name,
        usable.map(({ address }) => address),
      )
    }
  }
  return found
}

/** The online CPUs of each NUMA node, such as `0-15,32-47`. A node may have only memory. */
export async function readCpuNodes(): Promise<string[]> {
  const names = await readdir('/sys/devices/system/node').catch(() => [])
  const numbers = names.flatMap(name => /^node(\d+)$/.exec(name)?.[1] ?? []).toSorted((a, b) => Number(a) - Number(b))
  const files = numbers.length > 0 ? numbers.map(number => `node/node${number}/cpulist`) : ['cpu/online']
  return files.map(file => attributeNow(`/sys/devices/system/${file}`) ?? '')
}
