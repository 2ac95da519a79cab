import { describe } from 'vitest'
import { imagesStage } from './stages/images.ts'
import { poolTypesStage } from './stages/pool-types.ts'
import { onSlowedHost } from './suite.ts'

describe.runIf(process.env.FULL === '1')('every type of pool', () => {
  onSlowedHost({ title: 'a host', name: 'pool-types', stages: [imagesStage, poolTypesStage] })
})
