import { createHash, generateKeyPairSync, randomBytes } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { keyData, sshKeyOf } from '../../../mgmt/src/testing/ssh-keys.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { lqxVariables, Workstation } from '../../lib/workstation.ts'
import { GUEST_MS, type StageContext, TASK_MS } from '../context.ts'
import { agentResponds, identityOf, runInGuest } from '../guest-agent.ts'
import { buildGuest } from '../guest-images.ts'

/** The agent responds long before cloud-init has ended. */
const SETUP_MS = 1_200_000
const SECRET = 'open-sesame-7'
const FORM_PASSWORD = 'correct horse'
const FORM_KEY = `from="192.0.2.0/24",no-agent-forwarding ${sshKeyOf('ada')}`

/** ECDSA, because every version of OpenSSH reads its private key in PEM format. */
const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const POINT = publicKey.export({ type: 'spki', format: 'der' }).subarray(-65)

/** As in most guides: a password and a key at the top level, for a user that they do not name. */
const USER_DATA = `## template: jinja
#cloud-config
password: ${SECRET}
chpasswd:
  expire: false
ssh_pwauth: true
ssh_authorized_keys:
  - ecdsa-sha2-nistp256 ${keyData('ecdsa-sha2-nistp256', 'nistp256', POINT)}
runcmd:
  - echo {{ v1.local_hostname }} >/root/own
`

/** A cloud image is set up with the user's settings, and its agent reports and runs commands. */
export function cloudStage(context: StageContext, { withClone = false } = {}): void {
  describe('Linux from a cloud image', () => {
    let vm: Vm
    // While the appliance boots.
    const built = buildGuest('cloud')
    // The first test awaits it, and reports a failure.
    built.catch(() => {})
    const run = (command: string, { id } = vm) => runInGuest(context, id, command)
    const isSetUp = async (guest: Vm) => {
      await agentResponds(context, guest.id)
      const result = async () => (await run('cat /run/cloud-init/result.json', guest)) || undefined
      const text = await until('cloud-init has ended', result, { deadlineMs: SETUP_MS, everyMs: 5_000 })
      expect(JSON.parse(text)).toMatchObject({ v1: { errors: [] } })
    }

    it('boots with the requested user, keys and host name', async () => {
      await built
      const image = await uploadImage(context.api, { name: 'debian-cloud', kind: 'disk', path: GUESTS.cloud })
      const { id: networkId } = await context.network('nat')
      vm = await context.createVm({
        name: 'cloud_1',
        cpus: 1,
        memoryMiB: 512,
        maxMemoryMiB: 2048,
        start: true,
        disks: [{ sizeGiB: 2, imageId: image.id, bus: 'virtio' }],
        nics: [{ networkId, model: 'virtio' }],
        cloudInit: {
          user: 'ada',
          sshKeys: [FORM_KEY],
          network: null,
          packages: [],
          guestAgent: true,
          userData: USER_DATA,
        },
      })
      await isSetUp(vm)
      const guest = await agentResponds(context, vm.id)
      expect(guest).toMatchObject({ system: expect.stringContaining('Debian'), hostName: 'cloud-1' })
      expect(await run('cat ~ada/.ssh/authorized_keys')).toContain(FORM_KEY)
      expect(await run('cat /root/own')).toBe('cloud-1')
      const [nic] = vm.config.nics
      expect(guest.interfaces).toMatchObject([{ name: 'eth0', mac: nic?.mac }])
    }, 1_500_000)

    it('lets that user log in by SSH with the password, and with the key, of the user data', async () => {
      const ssh = (options: string) =>
        `ssh -o StrictHostKeyChecking=no ${options} ada@localhost 'id -un && sudo id -un'`
      const asker = `printf '#!/bin/sh\\necho ${SECRET}\\n' >/root/ask && chmod +x /root/ask`
      const byPassword = `SSH_ASKPASS=/root/ask SSH_ASKPASS_REQUIRE=force ${ssh('-o PubkeyAuthentication=no')}`
      expect(await run(`${asker} && ${byPassword}`)).toBe('ada\nroot')
      const keyFile = `umask 077 && echo '${privateKey.export({ type: 'sec1', format: 'pem' })}' >/root/key`
      expect(await run(`${keyFile} && ${ssh('-o BatchMode=yes -i /root/key')}`)).toBe('ada\nroot')
    }, 600_000)

    it('accepts a file, and returns it unchanged', async () => {
      const content = randomBytes(200_000)
      const path = `/api/v1/vms/${vm.id}/guest/file?path=/root/file`
      const headers = { 'content-type': 'application/octet-stream' }
      expect(await context.api.call('PUT', path, { body: content, headers, timeoutMs: GUEST_MS })).toMatchObject({
        status: 204,
      })
      expect(await run('sha256sum </root/file')).toContain(createHash('sha256').update(content).digest('hex'))
      expect((await context.api.call('GET', path, { timeoutMs: GUEST_MS })).bytes.equals(content)).toBe(true)
    }, 300_000)

    it('runs commands and exchanges files for lqx', async () => {
      using user = new Workstation()
      await user.installFrom(context.api)
      Object.assign(user.env, await lqxVariables(context.api))
      const result = await user.attempt(`echo in | lqx vm exec -i cloud_1 -- sh -c 'cat; hostname >&2; exit 7'`)
      expect(result).toEqual({ code: 7, stdout: 'in\n', stderr: 'cloud-1\n' })
      await user.run('lqx vm guest file write cloud_1 --path /tmp/sent --file lqx.tgz')
      await user.run('lqx vm guest file read cloud_1 --path /tmp/sent | cmp - lqx.tgz')
    })

    it('gets memory, a larger disk and a network adapter while it runs', async () => {
      const uptime = Number(await run('cut -d. -f1 /proc/uptime'))
      // An emulated guest gets more CPUs only at its next start.
      const change = { body: { memoryMiB: 1024, cpuModel: 'x86-64-v2' }, headers: { 'if-match': '*' } }
      const changed = await context.api.call<Vm>('PATCH', `/api/v1/vms/${vm.id}`, { ...change, timeoutMs: GUEST_MS })
      expect(changed.status).toBe(200)
      const soon = { deadlineMs: GUEST_MS, everyMs: 2_000 }
      const memory = "awk '/^MemTotal/ { print $2 }' /proc/meminfo"
      await until('the guest has its memory', async () => Number(await run(memory)) > 800 * 1024, soon)

      const volume = `/api/v1/volumes/${vm.config.disks[0]?.volumeId}`
      const grown = { body: { sizeBytes: 3 * 2 ** 30 }, headers: { 'if-match': '*' }, timeoutMs: GUEST_MS }
      expect((await context.api.call('PATCH', volume, grown)).status).toBe(200)
      await until(
        'the guest sees it',
        async () => (await run('lsblk -bdno SIZE /dev/vda')) === String(3 * 2 ** 30),
        soon,
      )

      const nics = `/api/v1/vms/${vm.id}/nics`
      const { config } = await context.api.post<Vm>(nics, { networkId: vm.config.nics[0]?.networkId })
      const added = config.nics[1]
      const links = () => run('cat /sys/class/net/*/address')
      await until('the guest has the adapter', async () => (await links()).includes(String(added?.mac)), soon)
      const removed = await context.api.call('DELETE', `${nics}/${added?.id}`, { timeoutMs: GUEST_MS })
      expect(removed.status).toBe(200)
      await until('it is gone', async () => !(await links()).includes(String(added?.mac)), soon)

      // The other changes are pending, and named.
      const pending = async () => (await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)).state.pending
      await until('all else is done', async () => (await pending()).length === 1, soon)
      expect(await pending()).toEqual([{ name: 'processor model', now: 'host', next: 'x86-64-v2' }])
      expect(Number(await run('cut -d. -f1 /proc/uptime'))).toBeGreaterThan(uptime)
    }, 900_000)

    // Another boot of Debian, which takes minutes without KVM.
    if (withClone)
      it('is cloned with an identity and a user of its own, and the files of the original', async () => {
        const original = await identityOf(context, vm.id)
        const copied = await run('sync; sha256sum /root/file')
        await context.act(vm.id, 'stop')
        const change = { body: { cloudInit: { user: 'ada', userData: '' } }, headers: { 'if-match': '*' } }
        expect((await context.api.call('PATCH', `/api/v1/vms/${vm.id}`, change)).status).toBe(200)
        const access = { user: 'eve', password: FORM_PASSWORD }
        const wanted = { name: 'cloud-clone', linked: true, start: true, access }
        const accepted = await context.api.post<{ taskId: string }>(`/api/v1/vms/${vm.id}/actions/clone`, wanted)
        await taskDone(context.api, accepted, TASK_MS)
        const clone = await context.vm(wanted.name)
        await isSetUp(clone)
        const own = await identityOf(context, clone.id)
        expect(own[0]).toBe('cloud-clone')
        expect(own[1]).toMatch(/^[0-9a-f]{32}$/)
        for (const [index, value] of own.entries()) expect(value).not.toBe(original[index])
        expect(await run('sha256sum /root/file', clone)).toBe(copied)
        // From another account, because root may become any user without a password.
        const login = `echo '${FORM_PASSWORD}' | runuser -u nobody -- su eve -c 'id -un && sudo id -un'`
        expect(await run(login, clone)).toBe('eve\nroot')
        expect(await context.run(`grep -rl '${FORM_PASSWORD}' /var/lib/limiquantix || true`)).toBe('')
        await context.act(clone.id, 'stop')
        await context.deleteVm(clone.id)
      }, 1_200_000)

    it('is deleted with its CD', async () => {
      const seed = `/var/lib/limiquantix/seeds/${vm.id}.iso`
      expect(await context.virsh(`domblklist ${vm.id}`)).toContain(seed)
      if ((await context.virsh(`domstate ${vm.id}`)) !== 'shut off') await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
      expect((await context.machine.sh(`test -e ${seed}`)).code).toBe(1)
    })
  })
}
