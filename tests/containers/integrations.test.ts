import { afterAll, beforeAll } from 'vitest'
import { sshKeyOf } from '../../mgmt/src/testing/ssh-keys.ts'
import { fetchClientTools } from '../lib/automation/client-tools.ts'
import { GUESTS } from '../lib/paths.ts'
import { lqxVariables, Workstation } from '../lib/workstation.ts'
import { dailyStage } from './integrations/daily.ts'
import { kubernetesStage } from './integrations/kubernetes.ts'
import { monitoringStage } from './integrations/monitoring.ts'
import { packerStage } from './integrations/packer.ts'
import { FLOWS_AT_EXIT } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

/** The examples of the manual, with the other programs that they name. Each stage can run alone. */
onContainers('lqx and other tools', { name: 'integrations', tolerated: [FLOWS_AT_EXIT] }, hosts => {
  const user = new Workstation()
  afterAll(() => user[Symbol.dispose]())

  beforeAll(async () => {
    const { debian, conda } = await fetchClientTools()
    await user.installFrom(hosts.api)
    Object.assign(user.env, await lqxVariables(hosts.api), { PATH: `${user.env.PATH}:${conda}`, DEBIAN_TOOLS: debian })
    await user.run(`mkdir .ssh; lqx image upload ${GUESTS.ignition} --name talos`)
    user.write('.ssh/id_ed25519.pub', `${sshKeyOf('ada')}\n`)
  })

  dailyStage(hosts, user)
  monitoringStage(hosts, user)
  kubernetesStage(hosts, user)
  if (process.env.FULL === '1') packerStage(user)
})
