import { read, readAll } from './query.ts'

export const secrets = () => readAll(['settings', 'one', 'secrets'], '/settings/secrets')

export const clusterKeys = () => read(['members', 'one', 'keys'], '/cluster/keys')
