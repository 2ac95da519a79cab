import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { Ansible } from '../../lib/automation/ansible.ts'
import { asInstalled } from '../../lib/automation/client-tools.ts'
import { TOFU, Tofu } from '../../lib/automation/tofu.ts'
import { accessTo } from '../../lib/automation/workspace.ts'
import { until } from '../../lib/wait.ts'
import type { Workstation } from '../../lib/workstation.ts'
import { soon, type ThreeHosts } from '../../system/three-hosts.ts'
import { inGuest } from './guest.ts'

/** The background of the test guest's screen, as Xvfb stores it: blue, green, red and an unused byte. */
const BLUE_LINE = /([\xa8\xaa]\0\0.){300}/s

/** Runs a viewer until it shows the guest. Returns the ports of the host that were in use, and the exit code. */
async function showScreen(hosts: ThreeHosts, user: Workstation, command: string) {
  user.write('display', '')
  const display = user.start(asInstalled('Xvfb -displayfd 1 -nolisten unix -screen 0 1024x768x24 -fbdir . >display'))
  try {
    const number = await until('Xvfb runs', async () => (await user.run('cat display')) || undefined, soon)
    const isShown = () => BLUE_LINE.test(readFileSync(join(user.home, 'Xvfb_screen0'), 'latin1'))
    expect(isShown()).toBe(false)
    const env = { DISPLAY: `:${number}`, TMPDIR: user.home, DBUS_SESSION_BUS_ADDRESS: 'disabled:', NO_AT_BRIDGE: '1' }
    const viewer = user.start(asInstalled(command), env)
    await until('the viewer shows the guest', isShown, soon)
    const peers = await user.run(`ss -Htn state established dst ${new URL(hosts.api.url).hostname}`)
    // The viewer ends with its display.
    display.child.kill()
    return { ports: [...new Set(peers.match(/\d+(?= *$)/gm))], code: (await viewer.ended).code }
  } finally {
    display.child.kill()
    await display.ended
  }
}

export function dailyStage(hosts: ThreeHosts, user: Workstation): void {
  describe('daily work', () => {
    const guest = (command: string) => inGuest(hosts, 'db', command)

    beforeAll(async () => {
      await user.run('lqx vm create db --image talos --disk 1G,name=root --cpus 1 --memory 256M --no-login --start')
      await guest('true')
    })

    it('prints the address of a guest, and expands its disk', async () => {
      const address = await user.run('lqx vm ip db --wait -4')
      await until('the guest has that address', async () => (await guest('ip addr')).includes(`inet ${address}/`), soon)
      await user.run('lqx vm disk edit db root --size +1G')
      expect(await guest('blockdev --getsize64 /dev/vda')).toBe(`${2 * 2 ** 30}`)
      expect(await user.run('lqx vm disk list db -c serial')).toBe(await guest('cat /sys/block/vda/serial'))
    })

    it.each(['--graphical', '--viewer xtigervncviewer'])('shows the screen with %s, over port 443', async option => {
      expect(await showScreen(hosts, user, `lqx vm console db ${option}`)).toEqual({ ports: ['443'], code: 0 })
      expect(await user.run('ls')).not.toContain('lqx-console')
    })

    it('Ansible reverts the VM to a snapshot, and resets it', async () => {
      const collection = await hosts.api.call('GET', '/downloads/limiquantix-core.tar.gz')
      using ansible = await Ansible.open(await accessTo(hosts.api), collection.bytes)
      await guest('echo before >/tmp/state')
      await user.run('lqx vm snapshot create db before-update --memory')
      await guest('echo after >/tmp/state')
      expect((await ansible.module('vm_snapshot_revert', { vm_id: 'db', name: 'before-update' })).msg).toBeUndefined()
      expect(await guest('cat /tmp/state')).toBe('before')
      expect((await ansible.module('vm_reboot', { name: 'db', force: true })).msg).toBeUndefined()
      expect(await guest('cat /tmp/state')).toContain('No such file')
    })

    it('deletes a running VM with --force', async () => {
      await user.run('lqx vm delete db --force --yes')
      expect((await hosts.first.sh('virsh -q list --all')).output.trim()).toBe('')
    })

    it('serves the reference of the provider, with valid examples', async () => {
      const page = await hosts.api.as().call('GET', '/terraform/reference.html')
      const html = String(page.bytes)
      expect(html).toContain('cloud_init.user_data_wo')
      using tofu = await Tofu.open({})
      const examples = html.match(/(?<=<pre>).*?(?=<\/pre>)/gs) ?? []
      expect(examples.length).toBeGreaterThan(50)
      // Variables of different examples may have the same name.
      const blocks = new Set(examples.flatMap(each => each.split('\n\n')))
      tofu.write(
        'main.tf',
        [...blocks].join('\n').replace(/&#(\d+);/g, (_, code) => String.fromCharCode(code)),
      )
      await tofu.run(TOFU, ['validate', '-no-color'])
    })
  })
}
