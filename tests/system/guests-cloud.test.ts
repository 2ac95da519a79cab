import { cloudStage } from './stages/cloud.ts'
import { customisedStage } from './stages/customised.ts'
import { onSavedHost } from './suite.ts'

/** Debian's cloud image and its clones, under KVM and AppArmor. */
onSavedHost({
  title: 'a host',
  name: 'guests-cloud',
  stages: [context => cloudStage(context, { withClone: process.env.FULL === '1' }), customisedStage],
})
