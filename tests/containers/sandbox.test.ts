import { onContainer } from './lab/suite.ts'
import { sandboxStage } from './sandbox/stage.ts'

onContainer({ title: 'the sandbox', name: 'sandbox', stages: [sandboxStage] })
