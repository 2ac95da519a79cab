import { access, readdir, readFile, writeFile } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import { z } from 'zod'
import { succeeds } from '../../core/lib/succeeds.ts'
import { exec } from '../exec.ts'

/** ip(8), and interface settings in the kernel. */

const FORWARDING = '/proc/sys/net/ipv4/ip_forward'

export interface InterfaceAddress {
  name: string
  /** `192.168.1.5/24` */
  cidr: string
  mac: string
}

/** IPv4 addresses of all active interfaces. Cheap, because it starts no process. */
export function addresses(): InterfaceAddress[] {
  return Object.entries(networkInterfaces()).flatMap(([name, list = []]) =>
    list.flatMap(({ family, cidr, mac }) => (family === 'IPv4' && cidr !== null ? [{ name, cidr, mac }] : [])),
  )
}

/** MTU of an interface; undefined when it does not exist. */
export async function mtuOf(name: string): Promise<number | undefined> {
  const text = await readFile(`/sys/class/net/${name}/mtu`, 'utf8').catch(() => undefined)
  return text === undefined ? undefined : Number(text)
}

export async function exists(name: string): Promise<boolean> {
  return await succeeds(access(`/sys/class/net/${name}`))
}

/** Activates an interface with this as its only IPv4 address. */
export async function setOnlyAddress(name: string, cidr: string): Promise<void> {
  await exec('ip', ['link', 'set', 'dev', name, 'up'])
  await exec('ip', ['-4', 'address', 'replace', cidr, 'broadcast', '+', 'dev', name])
  const others = addresses().filter(address => address.name === name && address.cidr !== cidr)
  for (const other of others) await exec('ip', ['-4', 'address', 'delete', other.cidr, 'dev', name])
}

/** Empties the ARP cache of an interface. */
export async function flushNeighbours(name: string): Promise<void> {
  await exec('ip', ['-4', 'neighbour', 'flush', 'dev', name])
}

export async function isForwarding(): Promise<boolean> {
  return (await readFile(FORWARDING, 'utf8')).trim() === '1'
}

/** Enables IPv4 forwarding. */
export async function enableForwarding(): Promise<void> {
  if (!(await isForwarding())) await writeFile(FORWARDING, '1')
}

/** Names of all interfaces, active or not. */
export const interfaceNames = (): Promise<string[]> => readdir('/sys/class/net')

export async function setMtu(name: string, mtu: number): Promise<void> {
  await exec('ip', ['link', 'set', 'dev', name, 'mtu', String(mtu)])
}

/** Whether an interface is administratively up (IFF_UP), with or without a link. */
export async function isEnabled(name: string): Promise<boolean> {
  return Number(await readFile(`/sys/class/net/${name}/flags`, 'utf8')) % 2 === 1
}

/** Activates the port of a bridge, which has no address of its own. */
export async function enableAsPort(name: string): Promise<void> {
  await setKernelOption('ipv6', name, 'disable_ipv6', 1)
  await exec('ip', ['link', 'set', 'dev', name, 'up'])
}

/** Sets an option of an interface, or of `all`. Does nothing for IPv6 if the kernel has none. */
export async function setKernelOption(family: 'ipv4' | 'ipv6', name: string, option: string, value: number) {
  await writeFile(`/proc/sys/net/${family}/conf/${name}/${option}`, String(value)).catch(error => {
    if (family === 'ipv4' || error.code !== 'ENOENT') throw error
  })
}

/** The IPv4 routes of the main table that have a gateway. Cheap, because it starts no process. */
export async function gatewayRoutes(): Promise<{ destination: string; gateway: string; device: string }[]> {
  const addressOf = (littleEndian = '') => Buffer.from(littleEndian, 'hex').reverse().join('.')
  const bitsIn = (mask = '') => Number.parseInt(mask, 16).toString(2).replaceAll('0', '').length
  const [_heading, ...lines] = (await readFile('/proc/net/route', 'utf8')).trim().split('\n')
  return lines
    .map(line => {
      const [device = '', first, gateway, _flags, _references, _uses, _metric, mask] = line.split('\t')
      return {
        destination: `${addressOf(first)}/${bitsIn(mask)}`,
        gateway: addressOf(gateway),
        device,
      }
    })
    .filter(({ gateway }) => gateway !== '0.0.0.0')
}

const Rules = z.array(z.object({ priority: z.number(), protocol: z.string().optional() }))
const Routes = z.array(z.object({ dst: z.string(), table: z.coerce.number() }))

/** The IPv4 routes of all tables, and the priorities of the rules, that are marked with a routing protocol. */
export async function routingOf(protocol: number) {
  const list = async (...args: string[]): Promise<unknown> =>
    JSON.parse((await exec('ip', ['-4', '-json', '-details', '-Numeric', ...args])).stdout)
  const mark = String(protocol)
  const [rules, routes] = await Promise.all([list('rule'), list('route', 'show', 'table', 'all', 'protocol', mark)])
  return {
    priorities: Rules.parse(rules).flatMap(rule => (rule.protocol === mark ? rule.priority : [])),
    routes: Routes.parse(routes).map(({ dst, table }) => ({ destination: dst, table })),
  }
}

/** Runs IPv4 commands in one process. Rejects if one has failed, after trying the others. */
export async function batch(commands: readonly string[]): Promise<void> {
  if (commands.length > 0) await exec('ip', ['-4', '-force', '-batch', '-'], { input: `${commands.join('\n')}\n` })
}
