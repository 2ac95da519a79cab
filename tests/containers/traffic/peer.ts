import { execFileSync, spawn } from 'node:child_process'
import { EventEmitter, once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { GUEST_MTU } from '../../../mgmt/src/network/overlay/mtu.rules.ts'
import { inRepo } from '../../lib/paths.ts'
import { type Container, SHARED } from '../lab/container.ts'
import type { Commands } from './peer.child.ts'

/**
 * A network namespace with TCP and UDP clients and servers. It takes the place of a guest, because the test guests have no
 * tools for UDP, and an emulated one needs seconds for each probe.
 */
export function startPeer(name: string, address: string) {
  const namespace = join(SHARED, `${name}.net`)
  mkdirSync(SHARED, { recursive: true })
  writeFileSync(namespace, '')
  execFileSync('unshare', [`--net=${namespace}`, 'ip', 'link', 'set', 'lo', 'up'])
  const program = [process.execPath, inRepo('tests/containers/traffic/peer.child.ts'), name]
  const child = spawn('nsenter', [`--net=${namespace}`, ...program], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] })
  const results = new EventEmitter().setMaxListeners(0)
  child.on('message', ({ id, result }: { id: number; result: unknown }) => results.emit(String(id), result))
  let calls = 0

  const ip = (...lines: string[]) =>
    void execFileSync('nsenter', [`--net=${namespace}`, 'ip', '-batch', '-'], { input: lines.join('\n') })
  let isPlugged = false

  return {
    name,
    address,
    ip,
    namespace,

    async call<K extends keyof Commands>(
      command: K,
      ...args: Parameters<Commands[K]>
    ): Promise<Awaited<ReturnType<Commands[K]>>> {
      const id = ++calls
      child.send({ id, name: command, args })
      return (await once(results, String(id)))[0]
    },

    /** Connects it to the network of the hosts. */
    plugIntoLan(): void {
      execFileSync('ip', [
        'link',
        'add',
        name,
        'master',
        'lan',
        'up',
        'type',
        'veth',
        'peer',
        'eth0',
        'netns',
        namespace,
      ])
      ip('link set eth0 up', `address add ${address}/24 dev eth0`)
    },

    /** Connects it in place of the first adapter of a running VM in an overlay network; again after a migration. */
    async replaceGuest(host: Container, vm: Vm): Promise<void> {
      const { id, mac } = vm.config.nics[0] ?? expect.fail(`${vm.name} has no network adapter`)
      if (isPlugged) ip('link delete eth0')
      isPlugged = true
      const tap = `$(virsh -q domiflist ${vm.id} | awk '{ print $1 }')`
      const ids = `external-ids:iface-id=${id} 'external-ids:attached-mac="${mac}"'`
      // The port is ready before it takes over, or OVN would forget the connections of the adapter.
      const { code, output } = await host.sh(`
        ip link add dev ${name} up type veth peer name eth0 address ${mac} netns /lab/shared/${name}.net &&
        ovs-vsctl add-port br-int ${name} &&
        ovs-vsctl del-port ${tap} -- set Interface ${name} ${ids}`)
      expect(code, output).toBe(0)
      const gateway = address.replace(/\d+$/, '1')
      ip(`link set eth0 mtu ${GUEST_MTU} up`, `address add ${address}/24 dev eth0`, `route add default via ${gateway}`)
    },

    stop: () => child.kill(),
  }
}
export type Peer = ReturnType<typeof startPeer>
