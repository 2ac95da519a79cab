import { expect } from 'vitest'
import type { SnapshotList, Vm } from '../../../mgmt/api-types.ts'
import { StageContext } from '../../system/context.ts'
import { BUSY_MS } from '../../system/three-hosts.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'

/** The options of a VM that needs no guest. It does not react to its power button. */
export const EMPTY = '--cpus 1 --memory 64M --firmware bios'

/** The first host, with an administrator who is logged in to its `lqx`. */
export class Site {
  readonly hosts: ContainerHosts

  constructor(hosts: ContainerHosts) {
    this.hosts = hosts
  }

  get context(): StageContext {
    return Object.assign(new StageContext(), { api: this.hosts.api, machine: this.hosts.first, taskMs: BUSY_MS })
  }

  readonly lqx = (words: string) => this.context.run(`lqx ${words}`, BUSY_MS)

  /** The output of a command that has to fail with this exit code. Its input is no terminal, so it cannot ask. */
  readonly refusal = async (words: string, expected = 5) => {
    const { code, output } = await this.hosts.first.sh(`lqx ${words} </dev/null`, BUSY_MS)
    expect(code, output).toBe(expected)
    return output
  }

  readonly vm = (name: string) => this.hosts.api.get<Vm>(`/api/v1/vms/${name}`)
  readonly snapshotsOf = async (name: string) =>
    (await this.hosts.api.get<SnapshotList>(`/api/v1/vms/${name}/snapshots`)).items

  /** The file that a volume of the first host is written to. */
  private fileOf = (volume: string) => this.lqx(`volume show ${volume} --columns files | cut -d, -f1`)

  /** Fills the first sector of a volume that is not in use with one byte. */
  readonly fill = async (volume: string, byte: number) =>
    await this.context.run(`qemu-io -c 'write -P ${byte} 0 512' ${await this.fileOf(volume)}`)

  readonly expectFilled = async (volume: string, byte: number) =>
    await this.context.run(`qemu-io -r -U -c 'read -P ${byte} 0 512' ${await this.fileOf(volume)}`)
}
