import { type StageContext, TASK_MS } from './context.ts'

export const NQN = 'nqn.2026-12.com.example:flash'
export const PORTALS = ['127.0.0.10', '127.0.0.11'] as const
export const NAMESPACE_UUID = '0198c0de-0000-4000-8000-000000000001'

const ROOT = '/run/configfs/nvmet'
const SUBSYSTEM = `${ROOT}/subsystems/${NQN}`
const FILE = '/srv/local/namespace.raw'

/** Linux's NVMe target is a part of the kernel, so it runs inside the host. */
export function nvmeTarget(context: StageContext, portals: readonly string[] = PORTALS) {
  const run = (...commands: string[]) => context.run(commands.join(' && '), TASK_MS)
  const set = (directory: string, values: Record<string, string | number>) =>
    run(
      `mkdir -p ${directory}`,
      ...Object.entries(values).map(([name, value]) => `printf ${value} >${directory}/${name}`),
    )
  return {
    /** Also after a reboot, with the same data. No host is allowed yet. */
    async start() {
      await run('mount --mkdir -t configfs none /run/configfs', `truncate -s '>1G' ${FILE}`)
      // The shipped kernel has it as a module, and User Mode Linux has it built in.
      await run(`test -d ${ROOT} || modprobe nvmet-tcp`)
      await set(`${SUBSYSTEM}/namespaces/1`, { device_path: FILE, device_uuid: NAMESPACE_UUID, enable: 1 })
      for (const [index, address] of portals.entries()) {
        const port = `${ROOT}/ports/${index + 1}`
        await set(port, { addr_trtype: 'tcp', addr_adrfam: 'ipv4', addr_traddr: address, addr_trsvcid: 4420 })
        await run(`ln -s ${SUBSYSTEM} ${port}/subsystems/`)
      }
    },
    allow: (hostNqn: string) =>
      run(`mkdir ${ROOT}/hosts/${hostNqn}`, `ln -s ${ROOT}/hosts/${hostNqn} ${SUBSYSTEM}/allowed_hosts/`),
    grow: (size: string) => run(`truncate -s ${size} ${FILE}`, `echo 1 >${SUBSYSTEM}/namespaces/1/revalidate_size`),
    /** Drops packets without closing the connections, like an unplugged cable. */
    unplug: (address: string) =>
      run(`nft 'table ip cables { chain in { type filter hook input priority -10; ip daddr ${address} drop; }; }'`),
    plugIn: () => run('nft delete table ip cables'),
  }
}
