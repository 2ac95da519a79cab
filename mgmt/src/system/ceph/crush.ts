import { mkdtempDisposable, readFile, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { z } from 'zod'
import { exec } from '../exec.ts'
import { type Administration, commands, send } from './ceph.ts'

/** The CRUSH map, which decides where copies are stored, and the pools that use its rules. */

const Rules = z.array(z.object({ rule_id: z.number(), rule_name: z.string() }))
const OsdMap = z.object({
  crush_version: z.number(),
  pools: z.array(
    z.object({
      pool_name: z.string(),
      size: z.number(),
      min_size: z.number(),
      crush_rule: z.number(),
      pg_num_target: z.number(),
      pg_autoscale_mode: z.string(),
    }),
  ),
})

export interface PoolPlacement {
  name: string
  copies: number
  /** Writes continue while this many copies are available. */
  minCopies: number
  rule: string | undefined
  /** The number of placement groups that it has, or is moving to. */
  groups: number
  isAutoscaled: boolean
}

export async function readPools(at: Administration): Promise<PoolPlacement[]> {
  const [map, dump] = await commands(at, [{ prefix: 'osd dump' }, { prefix: 'osd crush rule dump' }])
  const rules = Rules.parse(dump)
  return OsdMap.parse(map).pools.map(pool => ({
    name: pool.pool_name,
    copies: pool.size,
    minCopies: pool.min_size,
    rule: rules.find(({ rule_id }) => rule_id === pool.crush_rule)?.rule_name,
    groups: pool.pg_num_target,
    isAutoscaled: pool.pg_autoscale_mode === 'on',
  }))
}

/**
 * Adds a rule with several steps, which no command can create: the whole map is replaced, as Ceph's manual describes. An
 * existing rule is kept. Rejects when the map was changed in the meantime.
 */
export async function addRule(at: Administration, name: string, steps: readonly string[]): Promise<void> {
  const [map, dump] = await commands(at, [{ prefix: 'osd dump' }, { prefix: 'osd crush rule dump' }])
  const rules = Rules.parse(dump)
  if (rules.some(({ rule_name }) => rule_name === name)) return
  const id = Math.max(-1, ...rules.map(({ rule_id }) => rule_id)) + 1
  const rule = [`rule ${name} {`, `id ${id}`, 'type replicated', ...steps.map(step => `step ${step}`), '}', '']

  await using directory = await mkdtempDisposable(join(tmpdir(), 'crush-'))
  const [compiled, text] = [join(directory.path, 'map'), join(directory.path, 'map.txt')]
  const [current = ''] = await send(at, [[{ prefix: 'osd getcrushmap' }, '']])
  await writeFile(compiled, current)
  const { stdout } = await exec('crushtool', ['--decompile', compiled])
  // Rules come before the weights that the balancer may have added.
  const end = /^# (choose_args|end crush map)$/m.exec(stdout)?.index ?? stdout.length
  await writeFile(text, stdout.slice(0, end) + rule.join('\n') + stdout.slice(end))
  await exec('crushtool', ['--compile', text, '--outfn', compiled])
  const replace = { prefix: 'osd setcrushmap', prior_version: OsdMap.parse(map).crush_version }
  await send(at, [[replace, await readFile(compiled)]])
}
