import { agentActionsStage } from '../system/stages/agent-actions.ts'
import { cloudStage } from '../system/stages/cloud.ts'
import { proxyStage } from '../system/stages/proxy.ts'
import { onContainer } from './lab/suite.ts'

/** Images from a web server, and a Debian guest that cloud-init sets up. */
onContainer({
  title: 'guests from a cloud image',
  name: 'cloud-init',
  stages: [proxyStage, cloudStage],
})

/** Debian 13 has no hwclock. The agent sets the system clock before it reports that. */
const NO_HWCLOCK = /^libvirtd: .*'guest-set-time'.*hwclock/

if (process.env.FULL === '1')
  onContainer({ title: 'a guest agent', name: 'guest-agent', tolerated: [NO_HWCLOCK], stages: [agentActionsStage] })
