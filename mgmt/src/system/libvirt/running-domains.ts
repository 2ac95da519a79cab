import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'

/*
 * The running domains, from the status files that libvirt replaces after each change. They are in memory, and reading
 * them involves neither libvirtd nor QEMU.
 */

export interface RunningDomain {
  readonly id: string
  readonly name: string
  /** Of its QEMU. */
  readonly pid: number
  /** The threads of its virtual CPUs. */
  readonly cpuThreads: readonly number[]
  /** Aliases of its disks by target, such as `vda`. */
  readonly aliases: ReadonlyMap<string, string>
  /** The host's interfaces for its adapters. What a tap receives, the guest has sent; a macvtap counts as the guest does. */
  readonly interfaces: readonly { name: string; isTap: boolean }[]
  /** A program in the guest has opened the channel of the guest agent. */
  readonly isAgentConnected: boolean
  /** Its QEMU was started with all its memory closed to KSM. */
  readonly isPrivate: boolean
}

/** Undefined until its process has started. */
export function parseStatus(name: string, xml: string): RunningDomain | undefined {
  const pid = Number(/<domstatus [^>]*pid='(\d+)'/.exec(xml)?.[1])
  const [, id] = /<uuid>([^<]+)<\/uuid>/.exec(xml) ?? []
  if (id === undefined || !(pid > 0)) return undefined
  const threads = [...xml.matchAll(/<vcpu id='\d+' pid='(\d+)'/g)].map(([, thread]) => Number(thread))
  const disks = xml.matchAll(/<target dev='(\w+)' bus=(?:(?!<\/disk>).)*?<alias name='([^']+)'/gs)
  const adapters = xml.matchAll(/<interface type='(\w+)'(?:(?!<\/interface>).)*?<target dev='([^']+)'/gs)
  // A copy, because V8 keeps the whole text for as long as a part of it is in use.
  return structuredClone({
    id,
    name,
    pid,
    cpuThreads: [...new Set(threads)],
    aliases: new Map([...disks].map(([, target = '', alias = '']) => [target, alias])),
    interfaces: [...adapters].map(([, type, device = '']) => ({ name: device, isTap: type !== 'direct' })),
    isAgentConnected: /name='org\.qemu\.guest_agent\.0'(?! state='disconnected')/.test(xml),
    isPrivate: xml.includes('<nosharepages/>'),
  })
}

/** Undefined for a file that is gone: a domain may end at any time, and libvirtd creates the directory when it starts. */
function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined
    throw error
  }
}

/** Returns a function that lists them. A domain is the same object until libvirt changes something about it. */
export function runningDomains(directory = '/run/libvirt/qemu'): () => RunningDomain[] {
  type Entry = { inode: number; modified: number; domain: RunningDomain | undefined }
  let known = new Map<string, Entry>()

  const entryOf = (file: string): Entry => {
    const path = join(directory, file)
    const { ino: inode, mtimeMs: modified } = statSync(path)
    const before = known.get(file)
    if (before?.inode === inode && before.modified === modified) return before
    return { inode, modified, domain: parseStatus(file.slice(0, -'.xml'.length), readFileSync(path, 'utf8')) }
  }

  return () => {
    const current = new Map<string, Entry>()
    for (const file of unlessGone(() => readdirSync(directory)) ?? []) {
      const entry = file.endsWith('.xml') ? unlessGone(() => entryOf(file)) : undefined
      if (entry !== undefined) current.set(file, entry)
    }
    known = current
    return [...current.values()].flatMap(({ domain }) => domain ?? [])
  }
}
