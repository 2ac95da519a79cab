import { join } from 'node:path'
import { expect, it } from 'vitest'
import type { Cluster } from '../../../mgmt/src/cluster/cluster.schema.ts'
import { confirmedStore, levelStore } from '../../../mgmt/src/cluster/level/level.store.ts'
import { FLOOR_LEVEL, SUPPORTED_LEVEL } from '../../../mgmt/src/core/level/level.rules.ts'
import { openSqliteStore } from '../../../mgmt/src/core/store/sqlite.ts'
import type { HostUpdate } from '../../../mgmt/src/updates/host/update.schema.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME } from '../../system/context.ts'
import { BRAVO, soon } from '../../system/three-hosts.ts'
import { type Container, SHARED } from './container.ts'
import type { ContainerHosts } from './container-hosts.ts'

const STATE = '/var/lib/limiquantix/state.db'
const OLD = '0.0.1'
const OTHER_SLOT = `[Service]
ExecStart=
ExecStart=/bin/sh -c "/usr/lib/limiquantix/update %i && echo kernel limiquantix_${OLD}.efi"`

/** Leaves a host as an update from level 1 does: no level is stored, and the old version is in the other slot. */
async function asUpdated(host: Container): Promise<void> {
  const run = async (command: string) => expect(await host.sh(command)).toMatchObject({ code: 0 })
  await run(`systemctl stop limiquantixd && mv ${STATE}* /lab/shared/`)
  const store = openSqliteStore(join(SHARED, 'state.db'))
  await levelStore(store).delete()
  await confirmedStore(store).delete()
  await store.close()
  const dropIns = '/run/systemd/system/limiquantix-update@.service.d'
  await run(`mkdir -p ${dropIns} && echo '${OTHER_SLOT}' >${dropIns}/other-slot.conf && systemctl daemon-reload`)
  await run(`mv /lab/shared/state.db* /var/lib/limiquantix/ && systemctl start limiquantixd`)
  await host.started()
}

/** Ends with a cluster of the first host and bravo. */
export function featureLevelStage(hosts: ContainerHosts): void {
  const updatePath = async () => `/api/v1/hosts/${(await hosts.cluster()).hostId}/update`

  it('a new host has the highest feature level, and one that is updated from level 1 the floor', async () => {
    expect((await hosts.cluster()).level).toEqual({
      current: SUPPORTED_LEVEL,
      supported: SUPPORTED_LEVEL,
      obstacles: [],
    })
    await asUpdated(hosts.first)
    const { level, other } = await hosts.api.get<HostUpdate>(await updatePath())
    expect(level).toEqual({ current: FLOOR_LEVEL, supported: SUPPORTED_LEVEL, confirmed: FLOOR_LEVEL })
    const obstacle = expect.stringContaining(`${OLD} supports only feature level 1`)
    expect(other).toEqual({ version: OLD, state: 'ready', triesLeft: null, obstacle })
    expect((await hosts.first.sh('cd /var/lib/limiquantix/before-upgrade && stat -c "%a %n" *.db')).output).toMatch(
      /600 host\.db\s+600 state\.db/,
    )
  })

  it('a new host joins it, and the cluster keeps its feature level', async () => {
    await hosts.bootAndJoin(BRAVO)
    const bravo = await hosts.loggedIn(BRAVO)
    const obstacles = [{ name: HOST_NAME, needs: 'confirmation' }]
    const level = async () => (await bravo.get<Cluster>('/api/v1/cluster')).level
    await expect.poll(level, { timeout: 60_000 }).toMatchObject({ current: FLOOR_LEVEL, obstacles })
  })

  it('the feature level rises with the confirmation, and the rollback is refused', async () => {
    const bravo = await hosts.loggedIn(BRAVO)
    expect(await bravo.post('/api/v1/cluster/actions/confirm-update')).toMatchObject({
      level: { current: SUPPORTED_LEVEL },
    })
    await until('the first host has it', async () => (await hosts.cluster()).level.current === SUPPORTED_LEVEL, soon)
    const { status, body } = await hosts.api.call<{ message: string }>(
      'POST',
      `${await updatePath()}/actions/start-other`,
    )
    expect([status, body.message]).toEqual([409, expect.stringContaining(`${OLD} supports only feature level 1`)])
  })
}
