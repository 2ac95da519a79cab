import { openBrowser, Visitor } from '../lib/browser.ts'
import { PASSWORD } from './context.ts'

/** The administrator, logged in at `url` in a browser of their own. Disposing of the visitor closes the browser. */
export async function administratorAt(url: string, timeoutMs?: number): Promise<Visitor & AsyncDisposable> {
  const browser = await openBrowser()
  try {
    const visitor = await Visitor.open(browser, url)
    if (timeoutMs !== undefined) visitor.context.setDefaultTimeout(timeoutMs)
    await visitor.login(PASSWORD)
    return Object.assign(visitor, { [Symbol.asyncDispose]: () => browser.close() })
  } catch (error) {
    await browser.close()
    throw error
  }
}
