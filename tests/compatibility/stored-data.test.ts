import { PREVIOUS } from '../lib/releases.ts'
import { clusterStage } from './cluster.ts'
import { standaloneStage } from './standalone.ts'

/** The data is written by the code of the releases, through their API, on simulated drivers. */

standaloneStage('6198db09')
standaloneStage('6e324a39', ['confirmation'])
standaloneStage('e51e611c')
standaloneStage('0b6b8113')
standaloneStage(PREVIOUS, ['rollback', 'confirmation'])
clusterStage(PREVIOUS)
