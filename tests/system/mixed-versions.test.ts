import { it } from 'vitest'
import { onHosts } from './on-hosts.ts'
import { otherVersionStage } from './stages/changing-members.ts'
import { BRAVO, CHARLIE } from './three-hosts.ts'
import { makeGoodBundle } from './update.images.ts'

let bundle = ''
const prepare = async () => {
  bundle = await makeGoodBundle()
}

onHosts(
  'three appliances',
  hosts => {
    it('form a cluster', async () => {
      await hosts.bootAndJoin(BRAVO)
      await hosts.bootAndJoin(CHARLIE)
    }, 3_600_000)

    otherVersionStage(hosts, () => bundle)
  },
  { prepare },
)
