import { cloudStage } from '../system/stages/cloud.ts'
import { customisedStage } from '../system/stages/customised.ts'
import { proxyStage } from '../system/stages/proxy.ts'
import { onContainer } from './lab/suite.ts'

/** Images from a web server, and Debian guests that cloud-init or the guest agent sets up. */
onContainer({
  title: 'guests from a cloud image',
  name: 'cloud-init',
  stages: [proxyStage, cloudStage, customisedStage],
})
