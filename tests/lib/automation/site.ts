import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { examples, NAS } from '../../../automation/resources/examples.ts'
import { localCertificate } from '../../../automation/terraform/plugin/certificate.ts'
import { isoWith } from '../../../mgmt/src/testing/files.ts'
import type { ApiClient } from '../api.ts'
import type { SimService } from '../service.ts'
import { taskDone } from '../tasks.ts'
import { until } from '../wait.ts'
import { accessTo } from './workspace.ts'

export const SITE_HOSTS = ['alpha', 'bravo', 'charlie', 'hq'].map((host, index) => ({
  host,
  address: `127.0.0.${index + 1}`,
  seed: 0,
}))

interface NewHost {
  url: string
  setupCode: string
}

interface Surroundings {
  bravo: NewHost
  charlie: NewHost
  /** For a file to upload. */
  directory: string
  nfs: typeof NAS
  /** The network that the tools connect from. */
  clients: string
  /** Another site to pair with. */
  partner?: { siteAddress: string; siteCode: string }
}

const invitationOf = ({ url, setupCode }: NewHost) => ({ address: new URL(url).host, code: setupCode })

/** What the examples need: two hosts, a third that is new, and the backup of a VM that is gone. */
export async function prepareSite(api: ApiClient, { bravo, charlie, directory, nfs, clients, partner }: Surroundings) {
  const run = async (path: string, body: object) => {
    const accepted = await api.post<{ taskId: string; resourceId: string }>(`/api/v1${path}`, body)
    await taskDone(api, accepted)
    return accepted.resourceId
  }
  const secondHostId = await run('/cluster/members', invitationOf(bravo))
  await until('bravo responds', () => api.get(`/api/v1/hosts/${secondHostId}/time`))
  const earlier = { name: 'earlier', location: nfs.earlier, passphrase: 'that of another site' }
  const backupTargetId = await run('/backup-targets', earlier)
  const sourceVmId = await run('/vms', { name: 'gone', disks: [{ sizeGiB: 1 }] })
  await run('/vms/gone/actions/back-up', { backupTargetId })
  await taskDone(api, await api.change('DELETE', '/api/v1/vms/gone'))
  const file = join(directory, 'tools.iso')
  writeFileSync(file, isoWith({ label: 'TOOLS' }))
  const { certificate, key } = localCertificate()
  const facts = {
    ...invitationOf(charlie),
    ...partner,
    file,
    key,
    certificate: String(certificate),
    sourceVmId,
    secondHostId,
    clients,
  }
  return { api, env: await accessTo(api), examples: examples(facts, nfs) }
}

export type Site = Awaited<ReturnType<typeof prepareSite>>

/** Also has a Ceph pool. */
export async function simulatedSite([alpha, bravo, charlie, hq]: SimService[]): Promise<Site> {
  if (!alpha || !bravo || !charlie || !hq) throw new Error('a site has three hosts and a partner')
  const { code } = await (await hq.setUp()).post<{ code: string }>('/api/v1/sites/actions/make-code', {})
  const partner = { siteAddress: new URL(hq.url).host, siteCode: code }
  const api = await alpha.setUp()
  const site = await prepareSite(api, {
    bravo,
    charlie,
    directory: alpha.stateDir,
    nfs: NAS,
    clients: '127.0.0.0/8',
    partner,
  })
  const source = { type: 'ceph', monitors: ['192.0.2.5'], user: 'vms', pool: 'vms' }
  await taskDone(api, await api.post('/api/v1/pools', { name: 'rbd', source, key: `AQ${'A'.repeat(36)}==` }))
  return site
}
