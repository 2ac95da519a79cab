import { execFileSync } from 'node:child_process'
import { closeSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import type { Repository } from '../../mgmt/src/backups/engine/engine.driver.ts'
import { backupRequest, exportQcow2, NEVER } from '../../mgmt/src/testing/backups/disk.ts'
import { type LocalEngine, localEngine } from '../../mgmt/src/testing/backups/local-engine.ts'
import { unpacked } from '../../mgmt/src/testing/debian-tools.ts'
import { backupImage, IMAGE_BYTES } from './backup-image.ts'
import { backupsAtScale, peakMiB, RECORD_MEMORY } from './backup-scale.ts'
import { type Figure, figure } from './goals.ts'

const PASSPHRASE = 'bench'

interface Contender {
  /** Of its repository. */
  path: string
  backUp(name: string): unknown
  /** The last backup, as `vda.raw` in this directory. */
  restore(directory: string): unknown
}

/** Of the child processes that have ended. */
function childSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]?.split(' ') ?? []
  return (Number(fields[13]) + Number(fields[14])) / 100
}

const mibIn = (path: string) =>
  readdirSync(path, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile())
    .reduce((sum, entry) => sum + statSync(join(entry.parentPath, entry.name)).size / 2 ** 20, 0)

/** With qemu-nbd and qemu-img, since the others read and write the disk themselves. */
async function ours({ engine, directory }: LocalEngine, qcow2: string): Promise<Contender> {
  const path = join(directory, 'ours')
  const repository: Repository = { location: { type: 'directory', path }, passphrase: PASSPHRASE }
  await engine.init(repository, NEVER)
  let parentId: string | undefined
  return {
    path,
    async backUp() {
      await using exported = await exportQcow2(qcow2)
      const request = backupRequest({ parentId, disks: [{ ...exported.source, sizeBytes: IMAGE_BYTES }] })
      parentId = (await engine.backup(repository, request, NEVER)).backup.id
    },
    async restore(into) {
      const socket = await engine.startExport(
        repository,
        { id: 'bench', isCopied: true, backupId: parentId ?? '' },
        NEVER,
      )
      execFileSync('qemu-img', ['convert', '-f', 'raw', `nbd+unix:///vda?socket=${socket}`, join(into, 'vda.raw')])
      await engine.stopExport('bench')
    },
  }
}

async function restic(directory: string, raw: string): Promise<Contender> {
  const [program, path] = [await unpacked('restic.sh'), join(directory, 'restic')]
  const env = { RESTIC_REPOSITORY: path, RESTIC_PASSWORD: PASSPHRASE, RESTIC_CACHE_DIR: `${path}-cache` }
  execFileSync(program, ['init'], { env })
  return {
    path,
    backUp() {
      const input = openSync(raw, 'r')
      execFileSync(program, ['backup', '--stdin', '--stdin-filename=vda.raw'], { env, stdio: [input] })
      closeSync(input)
    },
    restore: into => execFileSync(program, ['restore', 'latest', '--sparse', `--target=${into}`], { env }),
  }
}

async function borg(directory: string): Promise<Contender> {
  const [program, path] = [await unpacked('borg.sh'), join(directory, 'borg')]
  const env = { BORG_REPO: path, BORG_PASSPHRASE: PASSPHRASE, BORG_BASE_DIR: `${path}-cache` }
  const run = (cwd: string, ...args: string[]) => execFileSync(program, args, { cwd, env, stdio: 'pipe' })
  const options = ['--compression=zstd,3', '--files-cache=disabled', '--chunker-params=fixed,262144']
  run(directory, 'init', '--encryption=repokey')
  return {
    path,
    backUp: name => run(directory, 'create', ...options, `::${name}`, 'vda.raw'),
    restore: into => run(into, 'extract', '--sparse', '::changed'),
  }
}

/** Ours divided by restic's, and by borg's if there is a goal for that. */
function ratios(key: string, what: string, unit: string, [own = 0, ...others]: number[], goals: number[]): Figure[] {
  return ['restic (stdin)', 'borg'].slice(0, goals.length).map((name, at) => {
    const [other = 0, atMost = 0] = [others[at], goals[at]]
    const note = `${own.toFixed(2)} against ${other.toFixed(2)} ${unit}`
    const fields = { key: `backups.${key}.${name.split(' ')[0]}`, what: `${what}, against ${name}`, note }
    return figure({ ...fields, goal: `≤ ${atMost} ×`, unit: '×' }, own / other, { atMost })
  })
}

/** The backup engine beside restic and borg, each with zstd and encryption, on the same disk. */
export async function benchBackups(): Promise<Figure[]> {
  const local = await localEngine(RECORD_MEMORY)
  const { directory } = local
  try {
    const { raw, qcow2, scatterChanges } = await backupImage(directory)
    const contenders = [await ours(local, qcow2), await restic(directory, raw), await borg(directory)]
    const measure = async (work: (contender: Contender) => unknown, after?: () => void) => {
      const costs = { seconds: [] as number[], clock: [] as number[], mib: [] as number[] }
      for (const contender of contenders) {
        const [seconds, mib, began] = [childSeconds(), mibIn(contender.path), performance.now()]
        await work(contender)
        costs.clock.push((performance.now() - began) / 1000)
        costs.seconds.push(childSeconds() - seconds)
        costs.mib.push(mibIn(contender.path) - mib)
        after?.()
      }
      return costs
    }
    const full = await measure(each => each.backUp('full'))
    const memory = { key: 'backups.memory', what: 'peak memory of a full backup', goal: '≤ 256 MiB', unit: 'MiB' }
    const peak = figure(memory, peakMiB(local), { atMost: 256 })
    await scatterChanges()
    const changed = await measure(each => each.backUp('changed'))
    const restored = join(directory, 'restored')
    mkdirSync(restored)
    const compare = () => {
      execFileSync('cmp', [raw, join(restored, 'vda.raw')])
      rmSync(join(restored, 'vda.raw'))
    }
    const restore = await measure(each => each.restore(restored), compare)
    return [
      ...ratios('full', 'CPU for a full backup of 1 GiB', 's', full.seconds, [1, 1.7]),
      ...ratios('changed', 'CPU after 1 % of scattered changes', 's', changed.seconds, [0.2, 0.6]),
      ...ratios('added', 'bytes added by them', 'MiB', changed.mib, [0.25, 1.02]),
      ...ratios('restore', 'CPU for a restore', 's', restore.seconds, [1.2, 1.2]),
      ...ratios('full.clock', 'time on the clock for that full backup', 's', full.clock, [1]),
      ...ratios('restore.clock', 'time on the clock for that restore', 's', restore.clock, [1]),
      peak,
      ...(await backupsAtScale(local, raw)),
    ]
  } finally {
    await local.close()
  }
}
