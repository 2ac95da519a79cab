import { readAll, readTagged } from './query.ts'

export const users = () => readAll(['settings', 'one', 'users'], '/users')

export const singleSignOn = () => readTagged(['settings', 'one', 'single-sign-on'], '/settings/single-sign-on')
