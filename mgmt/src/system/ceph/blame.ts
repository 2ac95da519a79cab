import { z } from 'zod'
import { exec } from '../exec.ts'
import { type Administration, command } from './ceph.ts'

const Details = z.object({
  checks: z.record(z.string(), z.object({ detail: z.array(z.object({ message: z.string() })).default([]) })),
})
const Shard = z.object({ osd: z.number(), errors: z.array(z.string()) })
const Inconsistent = z.object({ inconsistents: z.array(z.object({ shards: z.array(Shard) })) })
/** A failing disk damages many placement groups, and a few of them are enough to find it. */
const MAX_GROUPS = 4

/** The OSDs on which the last scrub of a placement group found bad copies. Ceph forgets them when an OSD restarts. */
async function osdsWithBadCopies({ configFile }: Administration, group: string): Promise<number[]> {
  const { stdout } = await exec('rados', ['--conf', configFile, 'list-inconsistent-obj', group], { timeoutMs: 10_000 })
  const shards = Inconsistent.parse(JSON.parse(stdout)).inconsistents.flatMap(object => object.shards)
  return shards.flatMap(({ osd, errors }) => (errors.length > 0 ? osd : []))
}

/** The OSDs that cause each failing health check, as far as Ceph knows them. */
export async function osdsByCheck(at: Administration): Promise<Record<string, number[]>> {
  const { checks } = Details.parse(await command(at, { prefix: 'health', detail: 'detail' }))
  const found = (code: string, pattern: RegExp) =>
    checks[code]?.detail.flatMap(({ message }) => pattern.exec(message)?.[1] ?? []) ?? []
  const groups = found('PG_DAMAGED', /^pg (\S+) is \S*inconsistent/).slice(0, MAX_GROUPS)
  const damaged = (await Promise.all(groups.map(group => osdsWithBadCopies(at, group).catch(() => [])))).flat()
  const named = Object.keys(checks).map(code => [code, found(code, /^\s*osd\.(\d+) /).map(Number)])
  return { ...Object.fromEntries(named), PG_DAMAGED: damaged, OSD_SCRUB_ERRORS: damaged }
}
