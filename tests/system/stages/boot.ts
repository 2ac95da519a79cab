import { get as httpGet } from 'node:http'
import { describe, expect, it } from 'vitest'
import { ApiClient } from '../../lib/api.ts'
import { until } from '../../lib/wait.ts'
import { type StageContext, TASK_MS } from '../context.ts'
import { expectClosedBootMenu } from '../installed-host.ts'

interface Plain {
  status: number | undefined
  location: string | undefined
  body: string
}

/** One request over unencrypted HTTP. */
function plain(url: string, host: string): Promise<Plain> {
  return new Promise((resolve, reject) => {
    httpGet(url, { headers: { host }, timeout: 20_000 }, response => {
      let body = ''
      response.on('data', chunk => {
        body += chunk
      })
      response.on('end', () => resolve({ status: response.statusCode, location: response.headers.location, body }))
    }).on('error', reject)
  })
}

/** The appliance after its first boot, before any use. */
export function bootStage(context: StageContext): void {
  describe('after the first boot', () => {
    it('responds over TLS with the certificate that its console shows', async () => {
      const { machine } = context
      context.api = await ApiClient.connect(machine.url, machine.fingerprint)
      expect(context.api.pinned.protocol).toMatch(/^TLSv1\.[23]$/)
      expect(await machine.console()).toContain(context.api.pinned.certificate.fingerprint256)
    })

    it('is healthy and requires its setup', async () => {
      const isHealthy = async () => (await context.api.call('GET', '/healthz')).status === 200
      await until('it is healthy', isHealthy, { deadlineMs: 60_000 })
      const setup = await context.api.get<{ required: boolean; hostName: string }>('/api/v1/setup')
      expect(setup.required).toBe(true)
    })

    it('has no failed unit and no unit that restarted', async () => {
      await until(
        'the start-up is finished',
        async () => (await context.machine.sh('systemctl is-system-running')).output.trim() !== 'starting',
        { deadlineMs: 240_000, everyMs: 2000 },
      )
      expect(await context.run('systemctl list-units --failed --plain --no-legend')).toBe('')
      const shown = await context.run(`systemctl show '*.service' --property=Id,NRestarts`)
      const restarted = shown.split('\n\n').filter(unit => /NRestarts=[1-9]/.test(unit))
      // The switch from the initrd restarts the journal's daemon on every systemd machine.
      const others = restarted.filter(unit => !/Id=systemd-journald\.service/.test(unit) || !/NRestarts=1$/m.test(unit))
      expect(others).toEqual([])
    })

    it('has KVM that works', async () => {
      expect(await context.run('test -c /dev/kvm && echo yes')).toBe('yes')
      expect(await context.virsh('domcapabilities --virttype kvm --xpath /domainCapabilities/domain')).toContain('kvm')
    })

    it('has a read-only root and /etc, verified by dm-verity', async () => {
      expect(await context.run('findmnt -no FSTYPE /')).toBe('erofs')
      expect((await context.machine.sh('touch /usr/written')).code).not.toBe(0)
      expect((await context.machine.sh('touch /etc/written')).code).not.toBe(0)
      expect(await context.run('findmnt -no SOURCE /')).toMatch(/^\/dev\/(mapper\/|dm-)/)
      // With the processor's own instructions, which every processor that runs VMs has.
      expect(await context.run('dmesg | grep "verity: sha256 using"')).toMatch(/"sha256-(ni|avx2?|ssse3)"/)
    })

    it('has a boot menu that accepts no kernel parameters', async () => {
      await expectClosedBootMenu(command => context.run(command))
    })

    it('has the command of the manual in its path', async () => {
      const check = (version: number) =>
        context.machine.sh(`echo 'version: ${version}' >/run/a.yaml; limiquantix answers check /run/a.yaml`, TASK_MS)
      expect(await check(1)).toMatchObject({ code: 0, output: expect.stringMatching(/^\s*\/run\/a\.yaml: fine\s*$/) })
      expect((await check(2)).code).toBe(1)
    })

    it('listens on 443 and 80 and on nothing else', async () => {
      const listeners = await context.run(`ss -Hltn | awk '{ print $4 }'`)
      const open = listeners.split(/\s+/).filter(address => !/^(127\.|\[::1\])/.test(address))
      const ports = new Set(open.map(address => address.split(':').at(-1)))
      // 53 belongs to the name server of the NAT network, on its bridge's own addresses.
      const nat = open.filter(address => address.endsWith(':53'))
      expect(nat.filter(address => !/^10\.|^\[fe80:[0-9a-f:]+\]%lqx/.test(address))).toEqual([])
      ports.delete('53')
      expect([...ports].sort()).toEqual(['443', '80'])
    })

    it('only redirects to HTTPS on port 80', async () => {
      for (const path of ['/', '/api/v1/vms', '/anything?x=1']) {
        const answer = await plain(`${context.machine.plainUrl}${path}`, 'appliance.example')
        expect(answer.status).toBeGreaterThanOrEqual(301)
        expect(answer.status).toBeLessThanOrEqual(308)
        expect(answer.location).toMatch(/^https:\/\//)
        expect(answer.body).not.toContain('<script')
      }
    })
  })
}
