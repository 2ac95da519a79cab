import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exec } from '../../mgmt/src/system/exec.ts'
import type { StepContext } from '../execute/tools.ts'
import type { StepOf } from '../plan.steps.ts'
import { repartFiles } from '../repart.render.ts'
import { type Keys, throwawayKey, withKeyFile } from './keys.ts'

/** Creating file systems on a slow disk takes a while. */
const DEADLINE_MS = 600_000
/**
 * mkfs.ext4(8) would write a journal of 64 MiB of zeros, a seventh of the whole installation.
 * `limiquantix-disk.service` uses the same option.
 */
const SMALL_JOURNAL = { SYSTEMD_REPART_MKFS_OPTIONS_EXT4: '-J size=16' }

type Partition = StepOf<'partition'>

/**
 * `systemd-repart --empty=force`: a new partition table; existing data is lost. Encrypted with a key, which later steps
 * need.
 */
export async function partition(
  { disk, definitions, key }: Partition,
  keys: Keys,
  { passphrase, signal }: StepContext,
): Promise<void> {
  keys.opens = key === 'none' ? undefined : key === 'passphrase' ? passphrase : throwawayKey()
  if (keys.opens === undefined) {
    if (key !== 'none') throw new Error('the answer file has no passphrase')
    return await repart(disk, definitions, [], signal)
  }
  await withKeyFile(keys.opens, path => repart(disk, definitions, [`--key-file=${path}`], signal))
}

async function repart(
  disk: string,
  definitions: Partition['definitions'],
  keyFile: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const dir = await mkdtemp(join(tmpdir(), 'repart-'))
  try {
    for (const { name, text } of repartFiles(definitions)) await writeFile(join(dir, name), text)
    // Otherwise the two disks of a mirror would get the same ids, derived from the machine's.
    const how = ['--dry-run=no', '--empty=force', '--discard=no', '--pretty=no', '--seed=random']
    await exec('systemd-repart', [...how, `--definitions=${dir}`, ...keyFile, disk], {
      timeoutMs: DEADLINE_MS,
      env: SMALL_JOURNAL,
      signal,
    })
  } finally {
    await rm(dir, { recursive: true, force: true })
  }
}
