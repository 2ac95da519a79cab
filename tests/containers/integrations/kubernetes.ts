import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import type { Host, Pool } from '../../../mgmt/api-types.ts'
import { TOFU, Tofu } from '../../lib/automation/tofu.ts'
import { exampleOf, fetchAutomationTools } from '../../lib/automation/workspace.ts'
import { until } from '../../lib/wait.ts'
import type { Workstation } from '../../lib/workstation.ts'
import { OUTSIDE } from '../../system/routed-site.ts'
import { BRAVO, CHARLIE, soon } from '../../system/three-hosts.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import { inGuest } from './guest.ts'

const IGNITION =
  '{"ignition": {"version": "3.3.0"},\r\n\t"passwd": {"users": [{"name": "core", "gecos": "Zoë, sesame"}]}}'
const FW_CFG = '/sys/firmware/qemu_fw_cfg/by_name/opt'
const SEEDS = '/var/lib/limiquantix/seeds'

const example = (name: string) =>
  exampleOf('kubernetes', name).replaceAll('192.0.2.50', OUTSIDE.router).replace('192.0.2.1', OUTSIDE.gateway)

export function kubernetesStage(hosts: ContainerHosts, user: Workstation): void {
  describe('Kubernetes nodes', () => {
    const onEachHost = (command: string) =>
      Promise.all(hosts.all.map(async host => (await host.sh(command)).output.trim()))

    beforeAll(async () => {
      user.write('node.ign', IGNITION)
      await user.run(
        'lqx vm create node --image talos --disk 1G --network uplink --cpus 1 --memory 256M --user-data node.ign --start',
      )
      await hosts.bootAndJoin(BRAVO)
      await hosts.bootAndJoin(CHARLIE)
    }, 900_000)

    it('Ignition reads its config, also after a live migration', async () => {
      await inGuest(
        hosts,
        'node',
        'mkdir /r; mount -rt iso9660 /dev/vda /r; for d in dev proc sys; do mount -o bind /$d /r/$d; done',
      )
      const bravo = await hosts.named<Host>('hosts', 'bravo')
      const pool = (await hosts.list<Pool>('pools')).find(({ config }) => config.hostId === bravo.id)
      await user.run(`lqx vm migrate node bravo --pool ${pool?.name}`)
      expect(await onEachHost('virsh -q list --name')).toEqual(['', 'node', ''])
      const sums = await inGuest(
        hosts,
        'node',
        `sha256sum ${FW_CFG}/com.coreos/config/raw ${FW_CFG}/org.flatcar-linux/config/raw`,
      )
      expect(sums.match(/^\w{64}/gm), sums).toEqual(Array(2).fill(hash('sha256', IGNITION)))
      const fetch = 'mount -t tmpfs run /r/run; chroot /r ignition -platform qemu -stage fetch-offline -log-to-stdout'
      const log = await inGuest(hosts, 'node', fetch)
      expect(log).toContain(`parsing config with SHA512: ${hash('sha512', IGNITION)}`)
      expect(log).toContain('Ignition finished successfully')
    })

    it('the config is private, and only on the host of its VM', async () => {
      expect(await onEachHost(`stat -c %a ${SEEDS}/*.ign 2>/dev/null`)).toEqual(['', '600', ''])
      await user.run('lqx vm stop node')
    })

    it('OpenTofu puts three Talos nodes on three hosts, behind a load balancer', { timeout: 900_000 }, async () => {
      await user.run(example('Writes controlplane.yaml and talosconfig'))
      const config = readFileSync(join(user.home, 'controlplane.yaml'))
      const { LQX_URL = '', LQX_TOKEN = '', LQX_FINGERPRINT = '' } = user.env
      using tofu = new Tofu(await fetchAutomationTools(), { LQX_URL, LQX_TOKEN, LQX_FINGERPRINT })
      tofu.write('controlplane.yaml', config)
      tofu.write('kubernetes.tf', example('kubernetes.tf').replace('4096', '256'))
      tofu.write('.terraformrc', exampleOf('terraform', '.terraformrc').replace('192.0.2.10', hosts.first.address))
      await tofu.run(TOFU, ['init', '-no-color'], { SSL_CERT_FILE: tofu.write('host.pem', hosts.api.pinned.ca) })
      await tofu.apply()
      expect(await tofu.plan()).toContain('No changes.')
      expect(tofu.stateText).not.toContain('v1alpha1')
      const names = ['control-1', 'control-2', 'control-3']
      expect((await onEachHost('virsh -q list --name')).sort()).toEqual(names)

      // In place of Talos, each guest serves its CD on the port of Kubernetes.
      const serve = 'mkdir /cd; mount -rt iso9660 /dev/sr0 /cd; httpd -p 6443 -h /cd; sha256sum /cd/user-data'
      for (const name of names) expect(await inGuest(hosts, name, serve)).toContain(hash('sha256', config))
      const download = (file: string) => `curl -fsS --noproxy '*' --max-time 10 http://${OUTSIDE.router}:6443/${file}`
      const reached = new Set<string>()
      const reachesAll = async () => reached.add(JSON.parse(await user.run(download('meta-data'))).hostname).size === 3
      await until('the load balancer has reached all nodes', reachesAll, soon)
      expect([...reached].sort()).toEqual(names)
      await until('a node has sent its config', () => user.run(`${download('user-data')} -o received.yaml`), soon)
      await user.run('talosctl validate --mode cloud --config received.yaml')
      expect(await tofu.destroy()).toContain('6 destroyed')
    })
  })
}
