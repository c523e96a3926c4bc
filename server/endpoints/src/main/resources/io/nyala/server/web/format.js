// Formats numbers, sizes and times for people. Each function returns '' for a missing value.

const isMissing = value => value === null || value === undefined || Number.isNaN(value);

const withThreeDigits = value => value.toFixed(value < 9.995 ? 2 : value < 99.95 ? 1 : 0).replace(/\.0+$|(\.\d)0$/, '$1');

/** Formats a size with units of 1,024 bytes, for example `1.5 GB`. */
export function bytes(value) {
  if (isMissing(value)) {
    return '';
  }
  const units = ['B', 'KB', 'MB', 'GB', 'TB', 'PB', 'EB'];
  const power = value < 1 ? 0 : Math.min(units.length - 1, Math.floor(Math.log2(value) / 10));
  return `${power === 0 ? Math.round(value) : withThreeDigits(value / 1024 ** power)}\u00a0${units[power]}`;
}

export const count = value => isMissing(value) ? '' : Math.round(value).toLocaleString('en-US');

/** Formats a number with its noun, for example `1 file` or `1,200 files`. */
export const countOf = (value, singular, plural = `${singular}s`) =>
  `${count(value)} ${value === 1 ? singular : plural}`;

export const percent = fraction => isMissing(fraction) ? '' : `${Math.round(fraction * 100)}\u00a0%`;

/** Formats milliseconds, for example `40 ms`, `2.5 s` or `3 min 20 s`. */
export function duration(millis) {
  if (isMissing(millis)) {
    return '';
  }
  const seconds = Math.round(millis / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  const text = millis < 999.5 ? `${millis > 0 && millis < 1 ? millis.toFixed(1) : Math.round(millis)} ms`
    : seconds < 60 ? `${(millis / 1000).toFixed(1)} s`
    : minutes < 60 ? `${minutes} min ${seconds % 60} s`
    : hours < 48 ? `${hours} h ${minutes % 60} min`
    : `${Math.floor(hours / 24)} days`;
  return text.replaceAll(' ', '\u00a0');
}

/** Formats a point in time in the browser's time zone. The date is left out for today. */
export function time(epochMillis) {
  if (!epochMillis) {
    return '';
  }
  const date = new Date(epochMillis);
  const pad = number => String(number).padStart(2, '0');
  const clock = [date.getHours(), date.getMinutes(), date.getSeconds()].map(pad).join(':');
  return date.toDateString() === new Date().toDateString()
    ? clock
    : `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())} ${clock}`;
}
