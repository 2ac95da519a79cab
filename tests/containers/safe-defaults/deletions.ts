import { expect, it } from 'vitest'
import { EMPTY, type Site } from './site.ts'

export function deletionsStage({ lqx, refusal, vm, snapshotsOf, fill, expectFilled, hosts }: Site): void {
  const volumeOf = async (name: string) => String((await vm(name)).config.disks[0]?.volumeId)

  it('deleting a VM keeps a volume that was only attached to it', async () => {
    await lqx('volume create archive --size 1G')
    await fill('archive', 7)
    await lqx(`vm create scratch ${EMPTY} --disk 1G,pool=local`)
    await lqx('vm disk add scratch --volume archive')
    const own = await volumeOf('scratch')
    await lqx('vm delete scratch --yes')
    await lqx('recycle-bin purge scratch --yes')
    await expectFilled('archive', 7)
    expect((await hosts.first.sh('ls /srv/local/volumes')).output).not.toContain(own)
  })

  it('a revert saves the current state', async () => {
    await lqx(`vm create ledger ${EMPTY} --host $(hostname) --disk 1G,name=data`)
    const volume = await volumeOf('ledger')
    await fill(volume, 1)
    await lqx('vm snapshot create ledger monday')
    await fill(volume, 2)
    await lqx('vm snapshot revert ledger monday --yes')
    await expectFilled(volume, 1)
    const saved = (await snapshotsOf('ledger')).find(({ name }) => name !== 'monday')
    await lqx(`vm snapshot revert ledger ${saved?.id} --yes`)
    await expectFilled(volume, 2)
  })

  it('a protected VM keeps its data', async () => {
    await lqx(`vm create vault ${EMPTY} --host $(hostname) --disk 1G,name=data --protected`)
    expect(await refusal('vm disk remove vault data --delete-volume --yes')).toContain('is protected')
    await lqx('vm snapshot create vault monday')
    const volume = await volumeOf('vault')
    await fill(volume, 3)
    const discarding = 'vm snapshot revert vault monday --discard-current-state --accept-loss data --yes'
    expect(await refusal(discarding)).toContain('is protected')
    await expectFilled(volume, 3)
  })
}
