import { type ApiClient, apiClient } from './api-client.ts'
import { testApp } from './app.ts'
import { created, tokenWith } from './tenants.ts'

type Request = Parameters<ApiClient['send']>

/** A client with the short forms that tests of limits need. */
function withShortcuts(api: ApiClient) {
  return {
    ...api,
    /** The status, and the message of an error. */
    async outcome(...request: Request): Promise<string> {
      const { statusCode, body } = await api.send(...request)
      return statusCode < 400 ? String(statusCode) : `${statusCode} ${JSON.parse(body).message}`
    },
    async change(path: string, body: object): Promise<void> {
      const response = await api.send('PATCH', path, body)
      if (response.statusCode !== 200) throw new Error(`PATCH ${path}: ${response.body}`)
    },
    run: (path: string, body?: object) => api.completed(api.send('POST', path, body)),
    /** The error of the task that a request starts; null if it succeeds. */
    async errorOf(path: string, body?: object): Promise<{ code: string; message: string } | null> {
      const { taskId } = (await api.send('POST', path, body)).json()
      return (await api.get(`/tasks/${taskId}?wait=60`)).error
    },
  }
}
export type Customer = ReturnType<typeof withShortcuts>

/** One simulated host, its administrator, and clients for members of projects. */
export async function provider() {
  const host = await testApp({ host: 'alpha' })
  const admin = withShortcuts(apiClient(host, await host.logIn()))
  const granted = async (name: string, grant: object) =>
    withShortcuts(apiClient(host, await tokenWith(admin, name, grant)))
  return {
    host,
    admin,
    granted,
    /** Creates a project, and returns the client of its administrator. */
    async customer(name: string, config: object = {}, quota?: object): Promise<Customer> {
      await created(admin, '/projects', { name, ...config })
      if (quota) await admin.send('PUT', `/projects/${name}/quota`, quota)
      return await granted(`${name}-token`, { name, roleId: 'administrator', projectId: name })
    },
  }
}
export type Provider = Awaited<ReturnType<typeof provider>>
