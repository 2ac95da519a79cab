import type { Session } from '../../../mgmt/src/auth/auth.schema.ts'
import type { ApiClient } from '../../lib/api.ts'
import { Visitor } from '../../lib/browser.ts'
import type { StageContext } from '../../system/context.ts'

/** Where hosts reach the loopback interface of the test. */
export const ROUTER = '10.0.2.2'

/** The response, and a client with the new session if there is one. */
export async function logIn(host: ApiClient, body: { username: string; password: string; code?: string }) {
  const api = host.as()
  const response = await api.call<Session & { code: string; message: string }>('POST', '/api/v1/session', { body })
  if (response.status === 200) api.adopt(response)
  return { ...response, api }
}

export const statusOfVms = async (api: ApiClient) => (await api.call('GET', '/api/v1/vms')).status

/** A browser without the session of the administrator. */
export async function newVisitor({ visitor, api }: StageContext, url = api.url): Promise<Visitor> {
  const browser = visitor.context.browser()
  if (browser === null) throw new Error('the browser is closed')
  return await Visitor.open(browser, url)
}
