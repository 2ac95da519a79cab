import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { TestProject } from 'vitest/node'
import { prepareCephLayer } from '../../../image/containers/ceph.ts'
import { prepareRoot } from '../../../image/containers/root.ts'
import { unpacked } from '../../../mgmt/src/testing/debian-tools.ts'
import { fetchClientTools } from '../../lib/automation/client-tools.ts'
import { fetchAutomationTools } from '../../lib/automation/workspace.ts'
import { fetchIdentityServers } from '../../lib/identity/chroot.ts'
import { fetchIpmiSimulator } from '../../lib/ipmi-server.ts'
import { fetchS3Server } from '../../lib/s3-server.ts'
import { mainPaths } from '../../lib/suite/main-paths.ts'
import {
  needsAutomationTools,
  needsClientTools,
  needsS3Server,
  needsVsphereSimulator,
  selectedFiles,
  uses,
} from '../../lib/suite/needs.ts'
import { buildVsphereSimulator } from '../../lib/vsphere/simulator.ts'
import { buildGuest } from '../../system/guest-images.ts'
import { setup as buildGuests } from '../../system/setup.ts'
import { fetchMonitoringServers } from '../monitoring/servers.ts'
import { fetchStrace } from './strace.ts'

/** A lab cannot remove the control group that it is in. */
export function removeEndedGroups(): void {
  const mounts = execFileSync('findmnt', ['--noheadings', '--output', 'TARGET', '--types', 'cgroup2'], {
    encoding: 'utf8',
  })
  const [root = ''] = mounts.split('\n')
  for (const name of readdirSync(root)) {
    const pid = /^limiquantix-lab-(\d+)$/.exec(name)?.[1]
    if (pid !== undefined && !existsSync(`/proc/${pid}`))
      spawnSync('find', [join(root, name), '-depth', '-type', 'd', '-delete'])
  }
}

/** Once before the tests. Whatever needs the network happens here: a lab has none. */
export async function setup(project?: TestProject): Promise<() => void> {
  if (process.getuid?.() !== 0) throw new Error('hosts in containers need root')
  await prepareRoot()
  buildGuests()
  fetchIpmiSimulator()
  const files = project ? selectedFiles(project) : mainPaths(['containers'])
  if (files.some(needsS3Server)) await fetchS3Server()
  if (files.some(needsAutomationTools)) await fetchAutomationTools()
  if (files.some(needsVsphereSimulator)) await buildVsphereSimulator()
  if (files.some(file => uses(file, /await fetchMonitoringServers\(/))) await fetchMonitoringServers()
  if (files.some(file => uses(file, /layers: \[CEPH_LAYER/))) await prepareCephLayer()
  if (files.some(needsClientTools)) {
    await fetchClientTools()
    await buildGuest('ignition')
  }
  if (files.some(file => uses(file, /scripts\/keepalived\.sh/))) await unpacked('keepalived.sh')
  fetchStrace()
  await fetchIdentityServers()
  await unpacked('prometheus.sh')
  await unpacked('nut-server.sh')
  await buildGuest('cloud')
  await buildGuest('file-systems')
  await buildGuest('windows-stand-ins')
  if (process.env.FULL === '1') for (const name of ['desktop', 'hardware'] as const) await buildGuest(name)
  return removeEndedGroups
}

// scripts/test.sh does this ahead, beside the quick stages.
if (import.meta.main) await setup()
