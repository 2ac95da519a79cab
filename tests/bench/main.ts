import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { cpus, totalmem } from 'node:os'
import { parseArgs } from 'node:util'
import { IMAGE_KERNEL, KVM_CACHE } from '../../image/paths.ts'
import { accelerator } from '../../image/qemu/kvm-probe.ts'
import { inRepo } from '../lib/paths.ts'
import { benchApi } from './api.ts'
import { benchAppliance } from './appliance.ts'
import { benchAssessment } from './assessment.ts'
import { benchBackups } from './backups.ts'
import { benchCeph } from './ceph.ts'
import { benchCluster } from './cluster.ts'
import { benchCommandLine } from './command-line.ts'
import { benchDistantRestore } from './distant-restore.ts'
import { benchFailover, benchFencing } from './failover.ts'
import { type Figure, HEADER, row } from './goals.ts'
import { benchGuestHealth } from './guest-health.ts'
import { benchIdleHost } from './idle-host.ts'
import { benchLifecycle } from './lifecycle.ts'
import { benchLosses } from './losses.ts'
import { benchManyVms } from './many-vms.ts'
import { benchMap } from './map.ts'
import { benchMigrations } from './migrations.ts'
import { benchNetworks } from './networks.ts'
import { benchNfsWrites } from './nfs-writes.ts'
import { benchNotifications } from './notifications.ts'
import { benchOperations } from './operations.ts'
import { benchParallelDisks } from './parallel-disks.ts'
import { benchPermissions } from './permissions.ts'
import { writeMeasurement } from './readme.ts'
import { benchReplicaKills, benchReplication } from './replication.ts'
import { IS_BRIEF } from './scale.ts'
import { benchSites } from './sites.ts'
import { benchStartAtOnce } from './start-at-once.ts'
import { benchStore } from './store.ts'
import { benchStuckClients } from './stuck-clients.ts'
import { benchSuccess } from './success.ts'
import { benchTerraform } from './terraform.ts'
import { benchThinDisks } from './thin-disks.ts'
import { benchThreads } from './threads.ts'
import { benchTwoHosts } from './two-hosts.ts'
import { benchUi } from './ui.ts'
import { benchVsphere } from './vsphere.ts'
import { benchIdleEstate, benchWalk } from './walk.ts'
import { benchWrites } from './writes.ts'

/**
 * Measures the goals of the design, prints them, and replaces their rows in the README beside this file. `--only api,vms`
 * runs some of the parts below. Results: build/bench.json.
 */
const PARTS: Record<string, () => Promise<Figure[]>> = {
  success: benchSuccess,
  idle: benchIdleHost,
  'stuck-clients': benchStuckClients,
  api: benchApi,
  cluster: benchCluster,
  sites: benchSites,
  lqx: benchCommandLine,
  permissions: benchPermissions,
  ui: benchUi,
  map: benchMap,
  vms: benchManyVms,
  walk: benchWalk,
  'idle-estate': benchIdleEstate,
  losses: benchLosses,
  'guest-health': benchGuestHealth,
  terraform: benchTerraform,
  notifications: benchNotifications,
  assessment: benchAssessment,
  store: benchStore,
  appliance: benchAppliance,
  operations: benchOperations,
  migrations: benchMigrations,
  writes: benchWrites,
  'thin-disks': benchThinDisks,
  'nfs-writes': benchNfsWrites,
  backups: benchBackups,
  'distant-restore': benchDistantRestore,
  threads: benchThreads,
  replication: benchReplication,
  'replica-kills': benchReplicaKills,
  vsphere: benchVsphere,
  cutover: benchStartAtOnce,
  'parallel-disks': benchParallelDisks,
  ceph: benchCeph,
  'two-hosts': benchTwoHosts,
  lifecycle: benchLifecycle,
  fencing: benchFencing,
  failover: benchFailover,
  networks: benchNetworks,
}

const { values } = parseArgs({ options: { only: { type: 'string' } } })
const chosen = values.only ? values.only.split(',') : Object.keys(PARTS)

// The measured files are those that ship: the built UI, and the image in build/image.
execFileSync(inRepo('node_modules/.bin/vite'), ['build', 'ui', '--logLevel', 'error'], { cwd: inRepo('.') })

const at = new Date().toISOString().slice(0, 10)
const figures: Figure[] = []
const rows: string[] = []
for (const name of chosen) {
  const part = PARTS[name]
  if (part === undefined) throw new Error(`there is no part "${name}"; parts: ${Object.keys(PARTS).join(', ')}`)
  process.stderr.write(`==> measuring: ${name}\n`)
  try {
    const measured = await part()
    figures.push(...measured)
    rows.push(...measured.map(each => row(name, each)))
  } catch (error) {
    // The other parts take long: their figures are printed all the same.
    console.error(`${name} was not measured:`, error)
    process.exitCode = 1
  }
}

const hasKvm = (await accelerator(IMAGE_KERNEL, KVM_CACHE)) === 'kvm'
const machine = `${cpus().length} CPUs (${cpus()[0]?.model.trim() ?? 'unknown'}), ${Math.round(totalmem() / 2 ** 30)} GiB, ${hasKvm ? 'with' : 'without'} KVM`
mkdirSync(inRepo('build'), { recursive: true })
writeFileSync(inRepo('build/bench.json'), `${JSON.stringify({ at, machine, figures }, undefined, 2)}\n`)
process.stdout.write(`Measured on ${machine}:\n\n${[...HEADER, ...rows].join('\n')}\n`)
if (!IS_BRIEF) writeMeasurement(inRepo('tests/bench/README.md'), { computer: machine, rows }, Object.keys(PARTS))
