// @ts-check
// The contract between app.js and the module of a page, which exports `show(page)`.

/**
 * @typedef {object} Page
 * @property {string[]} parts the decoded segments of the URL's fragment after the name of the page
 * @property {URLSearchParams} parameters
 * @property {{user: string, isAdministrator: boolean, canLogOut: boolean}} me
 * @property {AbortSignal} signal aborted when the user leaves the page
 * @property {(text: string) => void} setTitle
 * @property {(update: () => unknown, millis: number) => void} poll calls `update` until it returns false
 * @property {(values: Record<string, unknown>) => void} setParameters changes the URL without showing the page again
 */

export {};
