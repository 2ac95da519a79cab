import { basename, join } from 'node:path'
import * as files from '../../system/files/files.ts'
import { backingOf, movedWith, OWNER } from '../driver/volume.files.ts'

interface Found {
  path: string
  base: string | undefined
  /** When it was last written. */
  at: number
}

/**
 * Files that the service creates: `<id>.qcow2` and `<id>.N.qcow2`. Other tools create files with other names on top of
 * them.
 */
const OWN = /^[0-9a-f-]{36}(?:\.\d+)?\.qcow2$/

/** Much faster than `localeCompare` for thousands of names. */
const byNumber = new Intl.Collator('en', { numeric: true }).compare

const latest = (all: readonly Found[]) =>
  all.reduce<Found | undefined>((last, each) => (last === undefined || each.at >= last.at ? each : last), undefined)

async function read(directory: string) {
  const found = new Map<string, Found>()
  const links = new Map<string, string>()
  /** Ids of volumes; undefined for a file with another name. */
  const unreadable = new Set<string | undefined>()
  // In the order of their numbers, which decides between files with the same modification time.
  const names = (await files.listNames(directory)).sort(byNumber)
  for (const name of names) {
    const path = join(directory, name)
    const target = await files.linkTarget(path)
    const at = await files.modifiedAt(path)
    if (target !== undefined) links.set(path, target)
    // A file is not in use before it has its final name.
    if (target !== undefined || at === undefined || name.endsWith('.new')) continue
    try {
      const base = (await backingOf(path))?.path
      found.set(path, { path, at, base: base && (movedWith(directory, base, names) ?? base) })
    } catch (error) {
      if (!files.isDirectory(error)) unreadable.add(OWNER.exec(name)?.[1])
    }
  }
  return { found, links, unreadable }
}

/**
 * The current file of each volume in `directory`, by id, inferred from the files alone; for volumes whose records or
 * links are lost. The link `<id>.qcow2` decides, even if its target is missing: a VM must never run from an older file.
 * Without the link, it is the newest file that is not a backing file, since those are never written to again. Other
 * tools may have added overlays on top; then the most recently written one is current, because an overlay that was
 * merged is older than its backing file.
 */
export async function currentFiles(directory: string): Promise<Map<string, string>> {
  const { found, links, unreadable } = await read(directory)
  const chainOf = (path: string) => {
    const chain: Found[] = []
    for (let at = found.get(path); at !== undefined && !chain.includes(at); at = found.get(at.base ?? ''))
      chain.push(at)
    return chain
  }
  const volumes = new Map<string, { own: Found[]; others: { file: Found; chain: Found[] }[] }>()
  /** Maps each file to the volumes that have an overlay of ours on it. */
  const above = new Map<string, Set<string>>()
  for (const file of found.values()) {
    const chain = chainOf(file.path)
    const id = chain.flatMap(each => OWNER.exec(basename(each.path))?.[1] ?? [])[0]
    if (id === undefined) continue
    const { own, others } = volumes.get(id) ?? { own: [], others: [] }
    volumes.set(id, { own, others })
    if (!OWN.test(basename(file.path))) {
      others.push({ file, chain })
      continue
    }
    own.push(file)
    if (file.base !== undefined) above.set(file.base, (above.get(file.base) ?? new Set()).add(id))
  }

  const current = new Map<string, string>()
  for (const [id, { own, others }] of volumes) {
    // The backing file of an unreadable one looks like the newest file, and would be written to.
    if (unreadable.has(id) || unreadable.has(undefined)) continue
    const target = links.get(join(directory, `${id}.qcow2`))
    if (target !== undefined && !found.has(target)) {
      current.set(id, target)
      continue
    }
    const linked = found.get(target ?? '')
    const made = linked ?? latest(own.filter(({ path }) => above.get(path)?.has(id) !== true))
    // It backs linked clones, so it must not be written to.
    if (made === undefined || [...(above.get(made.path) ?? [])].some(other => other !== id)) continue
    const onTop = others.filter(({ chain }) => chain.includes(made)).sort((a, b) => a.chain.length - b.chain.length)
    current.set(id, latest([made, ...onTop.map(({ file }) => file)])?.path ?? made.path)
  }
  return current
}
