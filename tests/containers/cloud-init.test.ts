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

if (process.env.FULL === '1') onContainer({ title: 'a guest agent', name: 'guest-agent', stages: [agentActionsStage] })
