import { mkdirSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Cluster, Vm } from '../../mgmt/api-types.ts'
import { ApiClient } from '../lib/api.ts'
import { Ansible } from '../lib/automation/ansible.ts'
import { lossyProxy } from '../lib/automation/lossy-proxy.ts'
import { TOFU, Tofu } from '../lib/automation/tofu.ts'
import { accessTo, exampleOf, fetchAutomationTools } from '../lib/automation/workspace.ts'
import { GUESTS } from '../lib/paths.ts'
import { until } from '../lib/wait.ts'
import { PASSWORD } from '../system/context.ts'
import { BRAVO, CHARLIE, type NfsExport, soon } from '../system/three-hosts.ts'
import { everyKind } from './declarative/every-kind.ts'
import { Container, FIRST_ADDRESS } from './lab/container.ts'
import { watchHealth } from './lab/health.ts'
import { startNfs } from './lab/nfs.ts'

const filled = (text: string, values: Record<string, string>) =>
  Object.entries(values).reduce((result, [placeholder, value]) => result.replace(placeholder, value), text)

const domainsOn = async (host: Container, ...filter: string[]) =>
  (await host.sh(`virsh -q list --name ${filter.join(' ')}`)).output.split(/\s+/).filter(Boolean).sort()

/** The examples of the manual, with the packages that the hosts serve. */
describe('Ansible and OpenTofu on three new hosts', () => {
  const alpha = new Container('declarative-alpha', FIRST_ADDRESS)
  const bravo = new Container('declarative-bravo', BRAVO.address)
  const charlie = new Container('declarative-charlie', CHARLIE.address)
  const cleanup = new AsyncDisposableStack()
  let api: ApiClient
  let ansible: Ansible
  let tofu: Tofu

  const nfsServer = async () => cleanup.adopt(await startNfs(), (nfs: NfsExport) => nfs.stop()).source.server

  beforeAll(async () => {
    await Promise.all([alpha, bravo, charlie].map(host => host.boot()))
    api = await ApiClient.connect(alpha.url, alpha.fingerprint)
    ansible = cleanup.use(await Ansible.open({}, (await api.call('GET', '/downloads/limiquantix-core.tar.gz')).bytes))
    tofu = cleanup.use(new Tofu(await fetchAutomationTools()))
  })
  afterAll(() => cleanup.disposeAsync())
  watchHealth(() => [alpha, bravo, charlie], [])

  it('a playbook builds a cluster with storage, high availability and backups', async () => {
    const site = filled(exampleOf('ansible', 'site.yml'), {
      '192.0.2.10': alpha.address,
      '192.0.2.11': bravo.address,
      '192.0.2.12': charlie.address,
      'CODE-OF-ALPHA': alpha.setupCode,
      'CODE-OF-BRAVO': bravo.setupCode,
      'CODE-OF-CHARLIE': charlie.setupCode,
      'FINGERPRINT-OF-ALPHA': alpha.fingerprint,
      'YOUR-PASSWORD': PASSWORD,
      'nas.example.org': await nfsServer(),
      'backup.example.org': await nfsServer(),
    })
    const args = ['limiquantix.core.cluster', '--diff', '-v', '--extra-vars', `@${ansible.write('site.yml', site)}`]
    const { output } = await ansible.play(args)
    for (const secret of [PASSWORD, bravo.setupCode, 'YOUR-BACKUP-PASSPHRASE']) expect(output).not.toContain(secret)
    expect((await ansible.play(args)).changed).toBe(0)

    await api.login(PASSWORD)
    const { members } = await api.get<Cluster>('/api/v1/cluster')
    expect(members.flatMap(({ name, voter }) => (voter ? name : [])).sort()).toEqual(['alpha', 'bravo', 'charlie'])
    expect(await api.get('/api/v1/cluster/high-availability')).toMatchObject({ enabled: true })
    expect((await charlie.sh('findmnt --noheadings --output SOURCE')).output).toContain(':/vms')
    const { LQX_URL, LQX_TOKEN } = await accessTo(api)
    for (const user of [ansible, tofu])
      Object.assign(user.env, { LQX_URL, LQX_TOKEN, LQX_CA_FILE: user.write('host.pem', api.pinned.ca) })
  })

  it('playbooks create one VM and one snapshot, although responses are lost', async () => {
    using proxy = await lossyProxy(api)
    expect(await ansible.module('image', { name: 'debian-13', file: GUESTS.disk })).toMatchObject({ changed: true })
    const playbook = ansible.write('database.yml', exampleOf('ansible', 'database.yml'))
    const snapshot = ['limiquantix.core.snapshot', '--extra-vars', 'vm_tag=database snapshot_name=before-update']
    expect((await ansible.play([playbook], proxy.env)).changed).toBe(2)
    expect((await ansible.play(snapshot, proxy.env)).changed).toBe(1)
    expect(proxy.lost.size).toBe(4)
    expect((await ansible.play([playbook, ...snapshot])).output).not.toMatch(/changed=[1-9]/)
    expect(await domainsOn(alpha)).toEqual(['db'])
    for (const path of ['folders', 'vms/db/snapshots'])
      expect(await api.get(`/api/v1/${path}`)).toMatchObject({ total: 1 })
  })

  it('the inventory lists the VM, and the job backs it up', async () => {
    const groups = await ansible.inventory(ansible.write('limiquantix.yml', exampleOf('ansible', 'limiquantix.yml')))
    for (const name of ['small', 'power_running', 'host_alpha', 'folder_databases', 'tag_database'])
      expect(groups[name], name).toEqual({ hosts: ['db'] })
    expect(
      (await ansible.module('api', { method: 'POST', path: '/backup-jobs/nightly/actions/run' })).msg,
    ).toBeUndefined()
    expect(await api.get('/api/v1/backups')).toMatchObject({ total: 1 })
    expect(await ansible.module('vm', { name: 'db', state: 'absent' })).toMatchObject({ changed: true })
  })

  it('OpenTofu installs the provider from a host, and runs a VM from 15 lines', async () => {
    const main = exampleOf('terraform', 'main.tf')
    expect(main.trim().split('\n').length).toBeLessThanOrEqual(15)
    tofu.write('main.tf', main)
    tofu.write('.terraformrc', exampleOf('terraform', '.terraformrc').replace('192.0.2.10', alpha.address))
    mkdirSync(tofu.path('.ssh'))
    tofu.write('.ssh/id_ed25519.pub', `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${'B'.repeat(43)} ada\n`)
    await tofu.run(TOFU, ['init', '-no-color'], { SSL_CERT_FILE: 'host.pem' })
    await tofu.apply()
    expect(await domainsOn(alpha)).toEqual(['web'])
  })

  it('it clones a template to the other hosts, although responses are lost and lists lag', async () => {
    using proxy = await lossyProxy(api, ['vms', 'tasks'])
    tofu.write('application.tf', exampleOf('terraform', 'application.tf'))
    tofu.env.TF_VAR_password = PASSWORD
    expect(await tofu.apply(proxy.env)).toContain('4 added, 0 changed')
    expect(await tofu.plan()).toContain('No changes.')
    expect([await domainsOn(bravo), await domainsOn(charlie)]).toEqual([['app-bravo'], ['app-charlie']])
    expect((await api.get<Vm>('/api/v1/vms/app-bravo')).config.cloudInit?.hasPassword).toBe(true)
    expect(tofu.stateText).not.toContain(PASSWORD)
  })

  it('both continue through another host when the first fails, and leave its VMs alone', async () => {
    const other = (await ApiClient.connect(bravo.url)).as(tofu.env.LQX_TOKEN)
    const env = {
      LQX_URL: `${alpha.url},${bravo.url}`,
      LQX_FINGERPRINT: `${alpha.fingerprint},${other.pinned.certificate.fingerprint256}`,
    }
    await alpha.off()
    const isMissed = async () =>
      (await other.get<Cluster>('/api/v1/cluster')).members.some(each => each.status === 'unreachable')
    await until('alpha is not responding', isMissed, soon)
    expect(await tofu.plan(env)).toContain('No changes.')
    expect((await ansible.inventory('limiquantix.yml', env)).power_unknown).toEqual({ hosts: ['web'] })
    await tofu.run(TOFU, ['destroy', '-auto-approve', '-no-color', '-target=limiquantix_vm.app'], env)
    // One of them may have taken over the template, which is in the shared pool.
    const left = [...(await domainsOn(bravo, '--all')), ...(await domainsOn(charlie, '--all'))]
    expect(left.filter(name => name !== 'template')).toEqual([])
  })
})

if (process.env.FULL === '1') everyKind()
