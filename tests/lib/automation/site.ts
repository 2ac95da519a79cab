import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { localCertificate } from '../../../automation/terraform/plugin/certificate.ts'
import { isoWith } from '../../../mgmt/src/testing/files.ts'
import type { SimService } from '../service.ts'
import { taskDone } from '../tasks.ts'
import { until } from '../wait.ts'
import { examples } from './examples.ts'
import { accessTo } from './workspace.ts'

export const SITE_HOSTS = ['alpha', 'bravo', 'charlie'].map((host, index) => ({
  host,
  address: `127.0.0.${index + 1}`,
  seed: 0,
}))

/** What the examples need: two hosts with a Ceph pool, a third that is new, and the backup of a VM that is gone. */
export async function prepareSite([alpha, bravo, charlie]: SimService[]) {
  if (!alpha || !bravo || !charlie) throw new Error('a site has three hosts')
  const api = await alpha.setUp()
  const run = async (path: string, body: object) => {
    const accepted = await api.post<{ taskId: string; resourceId: string }>(`/api/v1${path}`, body)
    await taskDone(api, accepted)
    return accepted.resourceId
  }
  const secondHostId = await run('/cluster/members', { address: new URL(bravo.url).host, code: bravo.setupCode })
  await until('bravo responds', () => api.get(`/api/v1/hosts/${secondHostId}/time`))
  const source = { type: 'ceph', monitors: ['192.0.2.5'], user: 'vms', pool: 'vms' }
  await run('/pools', { name: 'rbd', source, key: `AQ${'A'.repeat(36)}==` })
  const location = { type: 'nfs', server: 'nas.example', path: '/earlier' }
  const backupTargetId = await run('/backup-targets', { name: 'earlier', location, passphrase: 'that of another site' })
  const sourceVmId = await run('/vms', { name: 'gone', disks: [{ sizeGiB: 1 }] })
  await run('/vms/gone/actions/back-up', { backupTargetId })
  await taskDone(api, await api.change('DELETE', '/api/v1/vms/gone'))
  const file = join(alpha.stateDir, 'tools.iso')
  writeFileSync(file, isoWith({ label: 'TOOLS' }))
  const { certificate, key } = localCertificate()
  const newcomer = { address: new URL(charlie.url).host, code: charlie.setupCode }
  const facts = { ...newcomer, file, key, certificate: String(certificate), sourceVmId, secondHostId }
  return { api, env: await accessTo(api), examples: examples(facts) }
}

export type Site = Awaited<ReturnType<typeof prepareSite>>
