import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import type { TestProject } from 'vitest/node'
import { ensureImage, QUICK } from '../../../image/build.ts'
import { buildLock } from '../../../image/build-lock.ts'
import { packSources } from '../../../image/containers/root.ts'
import { ensureExtension } from '../../../image/extensions.ts'
import { removeEndedGroups } from '../../containers/lab/setup.ts'
import { fetchAutomationTools } from '../../lib/automation/workspace.ts'
import { inRepo } from '../../lib/paths.ts'
import { sambaPrograms } from '../../lib/smb-server.ts'
import { needsAutomationTools, needsVsphereSimulator, selectedFiles, uses } from '../../lib/suite/needs.ts'
import { buildVsphereSimulator } from '../../lib/vsphere/simulator.ts'
import { setup as buildGuests } from '../../system/setup.ts'
import { kernelProgram, prepareBootFiles } from './boot-files.ts'

const MAP_LIMIT = '/proc/sys/vm/max_map_count'
/** The default of Debian 13. */
const MAPPINGS = 1024 ** 2

/** User Mode Linux needs a mapping for each page of a process, which spins for ever when it gets no more. */
function allowMappings(): void {
  if (Number(readFileSync(MAP_LIMIT, 'utf8')) >= MAPPINGS) return
  console.log(`==> raising vm.max_map_count to ${MAPPINGS} until the next boot`)
  writeFileSync(MAP_LIMIT, String(MAPPINGS))
}

/** Once before the tests. Whatever needs the network happens here: a lab has none. */
export async function setup(project: TestProject): Promise<() => void> {
  if (process.getuid?.() !== 0) throw new Error('hosts on User Mode Linux need root')
  allowMappings()
  await using _ = await buildLock('containers')
  await (QUICK ? packSources() : ensureImage())
  kernelProgram()
  prepareBootFiles()
  buildGuests()
  execFileSync(inRepo('scripts/storage-servers.sh'))
  const files = selectedFiles(project)
  if (files.some(file => uses(file, /cephExtension\(\)/))) process.env.CEPH_EXTENSION = await ensureExtension()
  if (files.some(file => uses(file, /SmbServer\.start\(/))) sambaPrograms()
  if (files.some(needsAutomationTools)) await fetchAutomationTools()
  if (files.some(needsVsphereSimulator)) await buildVsphereSimulator()
  return removeEndedGroups
}
