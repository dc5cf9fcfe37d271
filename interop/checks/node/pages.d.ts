// The objects that the scripts of the web reference and of the live page share.
declare const kscope: Record<string, any>;
declare const live: Record<string, any>;

// Tests install the client libraries that their scripts import when they run.
declare module '*';
