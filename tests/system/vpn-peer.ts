import { newKeys } from '../../mgmt/src/system/network/wireguard.ts'
import type { StageContext } from './context.ts'
import { BUSY_MS } from './three-hosts.ts'

/** A WireGuard peer with `address` in the network of the hosts: a namespace on the host of `context`. */
export function vpnPeer(context: StageContext, name: string, address: string) {
  const inside = `nsenter --net=/run/${name}.net`
  const sh = async (line: string) => await context.machine.sh(`${inside} ${line}`, BUSY_MS)
  const seconds = () => (context.machine.accelerator === 'container' ? 2 : 15)
  return {
    ...newKeys(),
    sh,

    /** As wg-quick(8) would, which the image lacks, except that everything is routed into the tunnel. */
    async connect(profile: string) {
      const setting = (key: string) => new RegExp(`^${key} = (.*)`, 'm').exec(profile)?.[1]
      const stripped = Buffer.from(profile.replaceAll(/^(Address|MTU) .*/gm, '')).toString('base64')
      const commands = [
        `touch /run/${name}.net`,
        `unshare --net=/run/${name}.net true`,
        `${inside} ip link add dev eth0 type veth peer name ${name} netns 1`,
        `ip link set ${name} up`,
        `ovs-vsctl add-port br-uplink ${name}`,
        `echo ${stripped} | base64 -d >/run/${name}.conf`,
        ...[
          'ip link set eth0 up',
          `ip address add ${address}/24 dev eth0`,
          `ip link add dev ${name} type wireguard >/dev/null 2>&1`,
          `wg setconf ${name} /run/${name}.conf`,
          `ip address add ${setting('Address')} dev ${name}`,
          `ip link set ${name} mtu ${setting('MTU')} up`,
          `ip route add default dev ${name}`,
        ].map(line => `${inside} ${line}`),
      ]
      await context.run(commands.join(' && '), BUSY_MS)
    },

    pings: async (target: string) => (await sh(`ping -c 1 -W ${seconds()} ${target}`)).code === 0,
    bash: async (line: string) => (await sh(`timeout ${3 * seconds()} bash -c '${line}' 2>/dev/null`)).output.trim(),
    remove: () =>
      context.run(`ovs-vsctl del-port ${name} && ${inside} ip link delete ${name} && umount /run/${name}.net`),
  }
}
